using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Data.Datasets;
using ParquetSharp;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class IncrementalSplitTests : IDisposable
{
    private const int ShardRows = 64;

    private readonly Import _import = new();
    private readonly MemoryCache _cache = new();

    public IncrementalSplitTests() => _import.Options.MaxRowsPerShard = ShardRows;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData(1, 0, 0.1, 0.1)]
    [InlineData(40, 3, 0.1, 0.2)]
    [InlineData(3, 200, 0, 0.2)]
    [InlineData(1, 5_000, 0.2, 0)]
    public async Task Time_ranges_give_the_splits_that_reading_every_row_gives(
        int rowsPerTime,
        int maxDelay,
        double validation,
        double test
    )
    {
        var random = new Random(rowsPerTime);
        var next = 0L;
        var policy = new SplitPolicy
        {
            Time = "time",
            Validation = validation,
            Test = test,
        };
        var (version, _) = await AppendAsync(null, Draw(1_000), policy);

        for (var append = 0; append < 15; append++)
        {
            var times = Draw(append % 10 == 9 ? 2_000 : random.Next(1, 150));
            var withoutRanges = version with
            {
                Shards = [.. version.Shards.Select(shard => shard with { Times = null })],
            };
            var (expected, expectedNotes) = await AppendAsync(withoutRanges, times, policy);

            (version, var notes) = await AppendAsync(version, times, policy);

            Assert.Equal(expected.Splits, version.Splits);
            Assert.Equal(expected.Shards, version.Shards);
            Assert.Equal(expectedNotes, notes);
        }

        // Some appends hold only old rows.
        long?[] Draw(int rows)
        {
            var age = random.Next(5) == 0 ? next / 2 : 0;
            return
            [
                .. Enumerable
                    .Range(0, rows)
                    .Select(_ =>
                        random.Next(40) == 0
                            ? null
                            : (long?)(((next++ - age) / rowsPerTime) - random.Next(maxDelay))
                    ),
            ];
        }
    }

    [Fact]
    public async Task An_append_in_time_order_reads_no_more_after_a_longer_history()
    {
        var (shortFiles, _) = await CountReadsAsync(40 * ShardRows);

        var (files, entries) = await CountReadsAsync(640 * ShardRows);

        Assert.InRange(files, 1, shortFiles + 2);
        Assert.InRange(entries, 1, 30);

        async Task<(int Files, int Entries)> CountReadsAsync(int rows)
        {
            var (version, _) = await AppendAsync(null, Sequence(0, rows));
            _import.Artifacts.Reads.Clear();
            _cache.Reads = 0;

            var (next, _) = await AppendAsync(version, Sequence(rows, 10));

            Assert.Equal(rows + 10, next.Rows);
            Assert.InRange(version.Shards.Except(next.Shards).Count(), 1, 4);
            return (_import.Artifacts.Reads.Count, _cache.Reads);
        }
    }

    [Fact]
    public async Task Parquet_rows_in_any_order_are_written_once_and_an_append_names_the_cost_of_disorder()
    {
        var times = Sequence(0, 20 * ShardRows);
        new Random(1).Shuffle(times);

        var (version, _) = await AppendAsync(null, times);

        Assert.Equal([1_024, 128, 128], version.Statistics.Select(split => split.Rows));
        Assert.Equal(version.Shards.Count, _import.Artifacts.Files);
        var (_, notes) = await AppendAsync(version, Sequence(times.Length, 50));
        Assert.Contains(notes, note => note.Contains("not stored in time order"));
    }

    [Fact]
    public async Task Merged_shards_keep_the_lines_of_the_rows_that_have_them()
    {
        DatasetManifest? version = null;
        for (var i = 0; i < 8; i++)
        {
            var file = i % 2 == 0 ? WriteParquet([i]) : _import.File($"{i}.csv", $"time\n{i}\n");
            version = Import.Commit(
                await _import.RunAsync(
                    new DatasetImportRequest
                    {
                        Name = "d",
                        Files = [file],
                        AppendTo = version,
                    }
                ),
                version
            );
        }

        var merger = new ShardMerger(
            new StoredShardSink(_import.Artifacts),
            _import.Artifacts,
            Options.Create(_import.Options)
        );
        var merged = Assert.Single((await merger.MergeAsync(version!, Token))!);

        Assert.Equal(version!.Shards.GetRuns(), merged.Runs);
        Assert.Equal(
            Enumerable.Range(0, 8).Select(i => i % 2 == 0 ? $"{i} :0" : $"{i} {i}.csv:2"),
            ShardReader
                .Read(
                    _import.Artifacts.PathOf(merged.Artifact),
                    version.Schema,
                    0,
                    8,
                    withLines: true
                )
                .Select(batch => $"{batch.Columns[0].Integers![0]} {batch.File}:{batch.Lines![0]}")
        );
    }

    [Theory]
    [InlineData(1)]
    [InlineData(400)]
    public void Thousands_of_appends_leave_few_shards_and_rewrite_each_row_a_few_times(int maxRows)
    {
        const int FullShard = 65_536;
        var random = new Random(maxRows);
        var version = Import.Commit(new([], [], new(), [], ""));
        var (added, rewritten) = (0L, 0L);

        for (var append = 1; append <= 5_000; append++)
        {
            var groups = MergePlan.Create(version, FullShard, long.MaxValue);
            var shard = new DatasetShard
            {
                Artifact = default,
                Rows = random.Next(maxRows) + 1,
                Bytes = 1,
                SinceVersion = append,
            };
            version = version with
            {
                Shards =
                [
                    .. groups.Select(group =>
                        group[0] with
                        {
                            Rows = group.Sum(part => part.Rows),
                        }
                    ),
                    shard,
                ],
            };
            added += shard.Rows;
            rewritten += groups
                .Where(group => group.Length > 1)
                .SelectMany(group => group)
                .Sum(part => part.Rows);

            Assert.InRange(version.Shards.Count, 1, 30 + (8 * added / FullShard));
            Assert.All(version.Shards, each => Assert.InRange(each.Rows, 1, FullShard));
        }

        Assert.InRange(rewritten, added, (long)(Math.Log(5_000, 3) * added));
    }

    private static long?[] Sequence(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(time => (long?)time)];

    private DatasetSourceFile WriteParquet(long?[] times)
    {
        var path = _import.PathOf("rows.parquet");
        using var writer = new ParquetFileWriter(path, [new Column<long?>("time")]);
        using (var group = writer.AppendRowGroup())
        using (var column = group.NextColumn().LogicalWriter<long?>())
            column.WriteBatch(times);
        writer.Close();
        return new("rows.parquet", path);
    }

    private async Task<(DatasetManifest Version, IReadOnlyList<string> Notes)> AppendAsync(
        DatasetManifest? parent,
        long?[] times,
        SplitPolicy? policy = null
    )
    {
        var sink = new StoredShardSink(_import.Artifacts);
        var options = Options.Create(_import.Options);
        var importer = new DatasetImporter(
            sink,
            new DatasetResplitter(sink, _import.Artifacts, options, _cache),
            _import.Artifacts,
            options
        );
        var request = new DatasetImportRequest
        {
            Name = "d",
            Files = [WriteParquet(times)],
            Splits = policy ?? new() { Time = "time" },
            AppendTo = parent,
        };
        var result = await importer.ImportAsync(request, progress: null, Token);
        return (Import.Commit(result, parent), result.Reading);
    }

    private sealed class MemoryCache : IStatisticsCache, ICachedStatistics
    {
        private Dictionary<string, IReadOnlyList<SplitStatistics>> _entries = [];

        public int Reads { get; set; }

        public Task<ICachedStatistics> OpenAsync(
            string dataset,
            CancellationToken cancellationToken
        ) => Task.FromResult<ICachedStatistics>(this);

        public async Task<IReadOnlyList<SplitStatistics>> GetOrAddAsync(
            string key,
            Func<Task<IReadOnlyList<SplitStatistics>>> compute,
            CancellationToken cancellationToken
        )
        {
            Reads++;
            if (!_entries.TryGetValue(key, out var statistics))
            {
                statistics = await compute();
                _entries[key] = statistics;
            }
            return statistics;
        }

        public Task KeepOnlyAsync(IEnumerable<string> keys, CancellationToken cancellationToken)
        {
            _entries = _entries.IntersectBy(keys, entry => entry.Key).ToDictionary();
            return Task.CompletedTask;
        }
    }
}
