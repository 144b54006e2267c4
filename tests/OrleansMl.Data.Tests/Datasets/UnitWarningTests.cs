using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Validation;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Datasets.Tables;
using OrleansMl.Services.Validation;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class UnitWarningTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData("10% 25%", "0.1 0.25", "no unit in the new rows, but the unit '%'")]
    [InlineData("$10 $25", "€10 €25", "the unit '€' in the new rows, but the unit '$'")]
    [InlineData("10kg 25kg", "10g 25g", "the unit 'g' in the new rows, but the unit 'kg'")]
    public async Task Scoring_and_appending_warn_about_another_unit(
        string earlier,
        string later,
        string warning
    )
    {
        var dataset = await ImportAsync(earlier);

        Assert.Contains($"{warning} in the training data", Assert.Single(Score(dataset, later)));
        Assert.Contains(
            $"{warning} in the existing rows",
            Assert.Single(await AppendAsync(dataset, later))
        );
        var stored = await ImportAsync(later);
        Assert.Contains(
            $"{warning} in the training data",
            Assert.Single(RecordedUnits.CompareWithTraining(stored, dataset.Schema, ["x"]))
        );
    }

    [Theory]
    [InlineData("$11 $24", true)]
    [InlineData("11 24", false)]
    public async Task Validation_and_scoring_find_the_unit_of_appended_rows(
        string cells,
        bool blocks
    )
    {
        var dataset = await ImportAsync("€10 €25");
        var added = await _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [Write(cells)],
                AppendTo = dataset,
            }
        );
        var validation = new DataValidation(
            _import.Artifacts,
            new DatasetShards(_import.Artifacts, Options.Create(_import.Options)),
            null!
        );

        var report = await validation.CheckAsync(
            added.Schema,
            added.Shards.GetRanges(),
            areAppended: true,
            dataset,
            new DataExpectations(),
            TestContext.Current.CancellationToken
        );

        var anomaly = Assert.Single(report.Anomalies, found => found.Kind is AnomalyKind.Kind);
        Assert.Contains("but the unit '€' in the existing rows", anomaly.Text);
        Assert.Equal(blocks, anomaly.Blocks);
        Assert.Single(
            RecordedUnits.CompareWithTraining(Import.Commit(added, dataset), dataset.Schema, ["x"])
        );
    }

    [Fact]
    public async Task Parquet_numbers_get_no_warning_for_lacking_a_unit()
    {
        var dataset = await ImportAsync("€10 €25");
        using var shard = await _import.Artifacts.AcquireAsync(
            dataset.Shards[0].Artifact,
            TestContext.Current.CancellationToken
        );

        using var table = new OpenTable(
            new TableRequest
            {
                File = new DatasetSourceFile("t.parquet", shard.Path),
                ExpectedNames = ["code", "x"],
                TrainingColumns = dataset.Schema,
            },
            _import.Options
        );

        Assert.Contains(table.Schema, column => column.Name == "x");
        Assert.Empty(Warnings(table.Reading));
    }

    [Theory]
    [InlineData("10% 25%", "5% 7%")]
    [InlineData("10% 25%", "NA NA")]
    [InlineData("$10 $25", "$5 7")]
    [InlineData("0.1 0.25", "5 7")]
    [InlineData("low high", "5% 7")]
    public async Task Matching_units_empty_columns_and_text_get_no_warning(
        string earlier,
        string later
    )
    {
        var dataset = await ImportAsync(earlier);

        Assert.Empty(Score(dataset, later));
        Assert.Empty(await AppendAsync(dataset, later));
    }

    [Theory]
    [InlineData("0.1 0.2 0.3 10%", "mixes '10%' (line 5) with '0.1' (line 2)")]
    [InlineData("5% 6% 7% 0.1", "mixes '5%' (line 2) with '0.1' (line 5)")]
    [InlineData("$5 $6 $7 €8", "mixes '$5' (line 2) with '€8' (line 5)")]
    public async Task Scoring_and_appending_warn_about_a_column_with_mixed_signs(
        string cells,
        string warning
    )
    {
        var dataset = await ImportAsync("0.1 0.25");
        // The conflict comes after the rows that an import inspects first.
        _import.Options.InferenceRows = 2;

        Assert.Contains(warning, Assert.Single(Score(dataset, cells)));
        Assert.Contains(warning, Assert.Single(await AppendAsync(dataset, cells)));
    }

    private static List<string> Warnings(IEnumerable<string> notes) =>
        [.. notes.Where(note => note.StartsWith("warning: ", StringComparison.Ordinal))];

    private DatasetSourceFile Write(string cells) =>
        _import.File(
            "t.csv",
            "code,x\n" + string.Concat(cells.Split(' ').Select((cell, i) => $"n{i},{cell}\n"))
        );

    private async Task<DatasetManifest> ImportAsync(string cells) =>
        Import.Commit(await _import.RunAsync(Write(cells)));

    private async Task<List<string>> AppendAsync(DatasetManifest dataset, string cells)
    {
        var result = await _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [Write(cells)],
                AppendTo = dataset,
            }
        );
        return Warnings(result.Reading);
    }

    private List<string> Score(DatasetManifest dataset, string cells)
    {
        using var table = new OpenTable(
            new TableRequest
            {
                File = Write(cells),
                ExpectedNames = ["code", "x"],
                TrainingColumns = dataset.Schema,
            },
            _import.Options
        );
        return Warnings(table.Reading);
    }
}
