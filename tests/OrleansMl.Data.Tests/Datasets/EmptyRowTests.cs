using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>A row without any value is scored, or the reader says that it was skipped.</summary>
public sealed class EmptyRowTests : IDisposable
{
    private readonly Import _import = new();

    [Theory]
    [InlineData("t.csv", "a,b\n,\n1,2\n\n\"\",\"\"\n3,4\n,\n", "2 3 5 6 7", null)]
    [InlineData("t.csv", "a\tb\r\n1\t2\r\n\t\r\n3\t4\r\n", "2 3 4", null)]
    [InlineData("t.csv", "a\n1\n\n\"\"\n2\n", "2 4 5", "line 3 has no values and was skipped")]
    [InlineData("t.csv", "a,b\nx,1\ny,2\nTotal,3\n,\n", "2 3", "line 4 is a totals row")]
    [InlineData("t.json", "[\n{\"a\":null},\n\n{\"a\":1},\n{}]", "2 4 5", null)]
    [InlineData("t.jsonl", "{\"a\":\"x\",\"b\":1}\n{}\n{\"a\":\"mean\",\"b\":1}", "1 2 3", null)]
    public void A_scored_file_keeps_its_rows(
        string name,
        string content,
        string lines,
        string? note
    )
    {
        var request = new TableRequest
        {
            File = _import.File(name, content),
            ExpectedNames = ["a", "b"],
            KeepsAllRows = true,
        };
        using var table = new OpenTable(request, _import.Options);

        var read = table
            .Read([new TableColumn("a", null)], TestContext.Current.CancellationToken)
            .SelectMany(batch => batch.Lines.Take(batch.Rows));

        Assert.Equal(lines, string.Join(' ', read));
        if (note is null)
            Assert.Empty(table.Reading);
        else
            Assert.StartsWith(note, Assert.Single(table.Reading), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_import_reports_the_rows_that_it_skips()
    {
        var result = await _import.RunAsync(_import.File("t.csv", "a,b\n1,2\n,\n\n3,4\n,\n"));

        Assert.Contains(
            "2 rows have no values and were skipped, the first on line 3",
            result.Reading
        );
    }

    public void Dispose() => _import.Dispose();
}
