using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class PartitionFolderTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData("1", "NULL", ColumnKind.Integer, true)]
    [InlineData("1.5", "nan", ColumnKind.Number, true)]
    [InlineData("2026-01-05", "NaT", ColumnKind.Date, true)]
    [InlineData("true", "None", ColumnKind.Boolean, true)]
    [InlineData("north", "NULL", ColumnKind.Text, true)]
    [InlineData("EU", "NA", ColumnKind.Text, false)]
    public async Task A_folder_can_name_a_missing_value_at_first_or_later(
        string value,
        string marker,
        ColumnKind kind,
        bool isMissing
    )
    {
        var together = await _import.RunAsync(Object(marker), Object(value));
        var later = await AppendAsync(await _import.RunAsync(Object(value)), Object(marker));

        Assert.All([together, later], result =>
        {
            Assert.Equal(kind, result.Schema[1].Kind);
            Assert.Equal(isMissing ? null : marker, _import.Rows(result)[0][1]);
        });
    }

    [Fact]
    public async Task A_new_column_is_rejected_with_the_advice_to_sync_everything()
    {
        var first = await _import.RunAsync(Object("1"));

        var error = await Assert.ThrowsAsync<Contracts.InvalidInputException>(() =>
            AppendAsync(first, Object("2", "visits,guests\n1,2\n"))
        );

        Assert.Contains("--full", error.Message, StringComparison.Ordinal);
    }

    private Task<DatasetImportResult> AppendAsync(
        DatasetImportResult parent,
        DatasetSourceFile file
    ) =>
        _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [file],
                AppendTo = Import.Commit(parent),
            }
        );

    private DatasetSourceFile Object(string floor, string content = "visits\n7\n") =>
        _import.File($"{floor}.csv", content) with
        {
            Name = $"floor={floor}/data.csv",
            IsObjectKey = true,
        };
}
