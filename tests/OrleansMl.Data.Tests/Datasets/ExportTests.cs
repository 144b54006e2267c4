using System.Text;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Datasets.Export;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class ExportTests : IDisposable
{
    private static readonly DatasetExportOptions Csv = new() { Format = DatasetExportFormat.Csv };

    private readonly Import _import = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData(DatasetExportFormat.Parquet, null)]
    [InlineData(DatasetExportFormat.Csv, "exported-csv")]
    public async Task Exported_values_are_imported_unchanged(
        DatasetExportFormat format,
        string? importFormat
    )
    {
        bool[] lastMissing = [false, false, false, false, false, true];
        var stored = await StoreAsync(
            6,
            (
                Column("=text", ColumnKind.Text),
                new() { Texts = ["", "NA", "=1+1", "'=x", " a,\"b\"\r\n１２ ", null] }
            ),
            (
                Column("code", ColumnKind.Text),
                new() { Texts = ["007", "12", "1e3", "-5", "Total", null] }
            ),
            (
                Column("double", ColumnKind.Number),
                new() { Numbers = [0.1 + 0.2, -3, 5e-324, double.MaxValue, -2e-5, double.NaN] }
            ),
            (
                Column("long", ColumnKind.Integer),
                new()
                {
                    Integers = [long.MinValue, long.MaxValue, 9007199254740993, 0, -1, 0],
                    Missing = lastMissing,
                }
            ),
            (
                Column("at", ColumnKind.Date),
                new()
                {
                    Integers = [0, 1, -1, DatasetDates.Earliest, DatasetDates.Latest, 0],
                    Missing = lastMissing,
                }
            ),
            (
                Column("flag", ColumnKind.Boolean) with
                {
                    TruthWords = ["no", "yes"],
                },
                new() { Booleans = [true, false, true, true, true, false], Missing = lastMissing }
            )
        );

        await AssertRoundTripAsync(
            stored,
            new DatasetExportOptions { Format = format },
            importFormat
        );
    }

    [Fact]
    public async Task Ordinary_csv_exports_need_no_import_option()
    {
        var stored = await _import.RunAsync(
            _import.File(
                "a.csv",
                "zip,price,id,at,late\n007,3.0,9007199254740993,2025-01-02,yes\n012,-4.0,,2025-01-02 03:04:05,no\n"
            )
        );

        await AssertRoundTripAsync(stored, Csv, importFormat: null);
    }

    [Fact]
    public async Task Vectors_and_images_survive_parquet_and_images_are_rejected_in_csv()
    {
        var stored = await StoreAsync(
            2,
            (
                new DatasetColumn
                {
                    Name = "embedding",
                    Kind = ColumnKind.Vector,
                    Shape = [2],
                },
                new() { Vectors = [0.1f, -2, 3, float.Epsilon] }
            ),
            (
                new DatasetColumn
                {
                    Name = "image",
                    Kind = ColumnKind.Image,
                    Shape = [1, 3, 1],
                },
                new() { Pixels = [0, 1, 2, 253, 254, 255] }
            )
        );

        await AssertRoundTripAsync(stored, new DatasetExportOptions(), importFormat: null);
        var error = await Assert.ThrowsAsync<InvalidInputException>(() => ExportAsync(stored, Csv));
        Assert.Contains("column 'image'", error.Message);
    }

    [Fact]
    public async Task A_vector_becomes_one_csv_column_per_element()
    {
        var vector = new DatasetColumn
        {
            Name = "p",
            Kind = ColumnKind.Vector,
            Shape = [2],
        };
        var stored = await StoreAsync(
            2,
            (vector, new() { Vectors = [0.1f, 0.9f, 1, 0] }),
            (Column("id", ColumnKind.Text), new() { Texts = ["a", "b"] })
        );

        byte[] file = [.. (await ExportAsync(stored, Csv)).SelectMany(chunk => chunk)];

        Assert.Equal(
            "p_0,p_1,id\r\n0.1,0.9,\"a\"\r\n1.0,0.0,\"b\"\r\n",
            Encoding.UTF8.GetString(file)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            ExportAsync(stored, Csv with { SplitColumn = "p_1" })
        );
    }

    [Fact]
    public async Task A_large_export_arrives_in_chunks_and_restores_its_splits()
    {
        var stored = await _import.RunAsync(
            _import.File(
                "a.csv",
                $"id,note\n{string.Join('\n', Enumerable.Range(0, 40_000).Select(i => $"{i},{new string('x', 300)}{i}"))}"
            )
        );

        var chunks = await ExportAsync(stored, new DatasetExportOptions { SplitColumn = "part" });
        var again = await _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [_import.File("b", [.. chunks.SelectMany(chunk => chunk)])],
                Splits = new SplitPolicy { Kind = SplitKind.Given, Column = "part" },
            }
        );

        Assert.True(chunks.Count(chunk => chunk.Length > 10_000) > 2);
        Assert.Equal(_import.Rows(stored), _import.Rows(again));
    }

    [Theory]
    [InlineData("=SUM(A1)", true)]
    [InlineData("  =1", true)]
    [InlineData("@cmd", true)]
    [InlineData("-E1", true)]
    [InlineData("+1+1", true)]
    [InlineData("\t1", true)]
    [InlineData("＝1", true)]
    [InlineData("-2E-05", false)]
    [InlineData("-12.5", false)]
    [InlineData("a=b", false)]
    public void Only_formulas_are_guarded(string text, bool isGuarded)
    {
        var cell = new StringBuilder();

        CsvText.Append(cell, text, isFirst: true);

        Assert.Equal(isGuarded ? $"\"'{text}\"" : text, cell.ToString());
    }

    private static DatasetColumn Column(string name, ColumnKind kind) =>
        new()
        {
            Name = name,
            Kind = kind,
            Nullable = true,
        };

    private async Task AssertRoundTripAsync(
        DatasetImportResult stored,
        DatasetExportOptions options,
        string? importFormat
    )
    {
        var file = _import.File(
            "export",
            [.. (await ExportAsync(stored, options)).SelectMany(chunk => chunk)]
        );
        var again = await _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [file],
                Format = importFormat,
            }
        );

        Assert.Equal(stored.Schema.Select(Describe), again.Schema.Select(Describe));
        Assert.Equal(
            _import.Rows(stored).Select(row => row[..^1]),
            _import.Rows(again).Select(row => row[..^1])
        );

        static string Describe(DatasetColumn column) =>
            $"{column.Name} {DatasetSchemas.Describe(column)} {string.Join('/', column.TruthWords)}";
    }

    private async Task<List<byte[]>> ExportAsync(
        DatasetImportResult stored,
        DatasetExportOptions options
    ) =>
        await new DatasetExporter(_import.Artifacts)
            .ExportAsync(Import.Commit(stored), options, Token)
            .Select(chunk => chunk.ToArray())
            .ToListAsync(Token);

    private async Task<DatasetImportResult> StoreAsync(
        int rows,
        params (DatasetColumn Column, ColumnBatch Values)[] columns
    )
    {
        var written = await new DatasetShards(
            _import.Artifacts,
            Options.Create(_import.Options)
        ).WriteAsync(
            [.. columns.Select(each => each.Column)],
            new DatasetBatch(rows, new byte[rows], [.. columns.Select(each => each.Values)]),
            Token
        );
        return new DatasetImportResult(
            written.Schema,
            [written.Shard],
            new SplitPolicy(),
            written.Statistics,
            ""
        );
    }
}
