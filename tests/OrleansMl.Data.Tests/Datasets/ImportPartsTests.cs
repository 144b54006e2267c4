using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Datasets.Parts;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>An import in parts against one pass over the same files.</summary>
public sealed class ImportPartsTests : IDisposable
{
    private readonly Import _import = new();

    public ImportPartsTests()
    {
        _import.Options.MinBytesPerPart = 3_000;
        _import.Options.MaxRowsPerShard = 170;
        _import.Options.MaxRowsPerBatch = 150;
    }

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task Parts_give_the_rows_splits_and_statistics_of_one_pass()
    {
        SplitPolicy[] policies =
        [
            new(),
            new() { Time = "day" },
            new() { Group = "shop" },
            new() { Key = "id" },
        ];
        var spread = 0;
        for (var seed = 0; seed < 24; seed++)
        {
            var random = new Random(seed);
            var policy = policies[seed % policies.Length];
            var hasIds = policy.Key is not null || random.Next(2) == 0;
            var days = random.Next(2) == 0 ? 3 : 300;
            DatasetManifest? parent = null;
            for (var version = 0; version < 2; version++)
            {
                var request = Request([.. Enumerable.Range(5 * version, 5).Select(Draw)]) with
                {
                    Splits = parent?.Splits ?? policy,
                    AppendTo = parent,
                };

                var (whole, joined) = await ImportBothWaysAsync(request, isJoined: true);

                Assert.Equal(whole.Splits, joined.Splits);
                Assert.Equal(Json(Exact(whole.Statistics)), Json(Exact(joined.Statistics)));
                Assert.Equal(whole.Reading.Take(2), joined.Reading.Take(2));
                spread += joined.Splits.SpreadsRepeats ? 1 : 0;
                parent = Import.Commit(joined, parent);
            }

            string Draw(int file) =>
                string.Join(
                    '\n',
                    Enumerable
                        .Range(0, random.Next(200, 400))
                        .Select(row =>
                            string.Create(
                                CultureInfo.InvariantCulture,
                                $"{(hasIds ? 1_000 * file + row : random.Next(3))},{new DateOnly(2025, 1, 1).AddDays(random.Next(days)):yyyy-MM-dd},shop {random.Next(30)},{(row % 9 == 0 ? "" : random.Next(4) + 0.5)}"
                            )
                        )
                        .Prepend("id,day,shop,price")
                );
        }
        Assert.InRange(spread, 2, 12);

        static object Exact(IReadOnlyList<SplitStatistics> splits) =>
            splits.Select(split =>
                split.Columns.Select(c => new
                {
                    split.Rows,
                    c.Count,
                    c.Missing,
                    c.Minimum,
                    c.Maximum,
                    c.Values,
                    Mean = (float?)c.Mean,
                })
            );
    }

    [Theory]
    [InlineData("7", "7.5")]
    [InlineData("7", "")]
    [InlineData("7", "007")]
    [InlineData("1,5", "1.250")]
    [InlineData("01/02/2025", "13/02/2025")]
    public async Task Files_that_would_be_read_differently_alone_are_read_together(
        string first,
        string second
    ) => await ImportBothWaysAsync(Request(Table(first), Table(second)), isJoined: false);

    [Fact]
    public async Task An_invalid_file_gives_the_error_of_one_pass()
    {
        var request = Request(Table("7"), Table("7") + "\n1;2;3;4", Table("7"));

        Assert.Equal(
            await _import.RefusalAsync(request),
            await _import.RefusalAsync(request with { Parts = new Parts(_import) })
        );
    }

    [Fact]
    public async Task A_note_about_some_files_names_them()
    {
        var (_, joined) = await ImportBothWaysAsync(
            Request(Table("a"), Table("a") + "\n;\n;\n9;a", Table("a")),
            isJoined: true
        );

        Assert.StartsWith("3,001 rows", joined.Reading[0]);
        Assert.Contains(
            "2 rows have no values and were skipped, the first on line 1002 (in 1.csv)",
            joined.Reading
        );
    }

    private static string Table(string cell) =>
        string.Join(
            '\n',
            Enumerable.Range(0, 1_000).Select(row => $"{row};{cell}").Prepend("id;value")
        );

    private static string Json(object? value) =>
        JsonSerializer.Serialize(value, ContractsJson.Options);

    private DatasetImportRequest Request(params string[] files) =>
        new()
        {
            Name = "d",
            Files = [.. files.Select((text, i) => _import.File($"{i}.csv", text))],
            Repeats = RepeatHandling.Analyze,
        };

    private async Task<(DatasetImportResult Whole, DatasetImportResult Joined)> ImportBothWaysAsync(
        DatasetImportRequest request,
        bool isJoined
    )
    {
        var parts = new Parts(_import);
        var whole = await _import.RunAsync(request);
        var joined = await _import.RunAsync(request with { Parts = parts });

        Assert.Equal(isJoined, parts.AreAllUsed);
        Assert.Equal(Json(whole.Schema), Json(joined.Schema));
        Assert.Equal(Json(whole.Form), Json(joined.Form));
        Assert.Equal(Json(_import.Rows(whole)), Json(_import.Rows(joined)));
        return (whole, joined);
    }

    /// <summary>Passes requests and results as JSON, as between silos.</summary>
    private sealed class Parts(Import import) : IImportParts
    {
        public bool AreAllUsed { get; private set; }

        public async IAsyncEnumerable<ImportedPart?> ReadAsync(
            DatasetImportRequest request,
            IReadOnlyList<IReadOnlyList<DatasetSourceFile>> parts,
            IProgress<DatasetImportProgress>? progress,
            [EnumeratorCancellation] CancellationToken cancellationToken
        )
        {
            var importer = new PartImporter(
                new StoredShardSink(import.Artifacts),
                import.Artifacts,
                Options.Create(import.Options)
            );
            foreach (var files in parts)
                yield return Copy(
                    await importer.ReadPartAsync(
                        Copy(request with { Files = files }),
                        progress,
                        cancellationToken
                    )
                );
            AreAllUsed = true;
        }

        private static T Copy<T>(T value) =>
            JsonSerializer.Deserialize<T>(Json(value), ContractsJson.Options)!;
    }
}
