using System.Globalization;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Cases.Tests.Datasets;

/// <summary>Compares datasets whose shards are merged, cut and resplit with a plain list of their rows.</summary>
public sealed class GrowingDatasetTests(CasesSilo shared)
{
    private const int Steps = 72;
    private const int ErasureEvery = 30;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Appends_late_rows_verdicts_and_erasures_leave_the_rows_of_a_plain_list()
    {
        // An erasure compacts the database, which would disturb the other cases.
        await using var silo = new CasesSilo { Settings = ["--Data:MaxRowsPerShard=256"] };
        await silo.InitializeAsync();
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Address] }
        );
        var random = new Random(113);
        Dataset[] datasets =
        [
            new(silo, client, "hashed", random),
            new(silo, client, "timed", random),
        ];
        await datasets[0].AddAsync("import", 300);
        await datasets[1].AddAsync("import", 400, "--time", "time", "--test", "0.3");

        for (var step = 1; step <= Steps; step++)
        {
            if (step % ErasureEvery == 0)
            {
                var user = $"user{step / ErasureEvery}@example.com";
                (await silo.Oml("erasure", "create", "--column", "user", user)).Done();
                Array.ForEach(datasets, dataset => dataset.Erase(user));
            }

            foreach (var dataset in datasets)
            {
                await (
                    random.Next(6) == 0
                        ? dataset.ChangeVerdictAsync()
                        : dataset.AddAsync("append", random.Next(3, 30))
                );
                if (step % 6 == 0)
                    await dataset.CheckAsync();
            }
        }

        foreach (var dataset in datasets)
        {
            var latest = await client.Datasets.GetVersionAsync(
                dataset.Name,
                cancellationToken: Token
            );
            Assert.Contains(latest.Shards, shard => shard.GetRuns().Count >= 8);
        }
    }

    [Fact]
    public async Task An_update_learns_the_new_rows_of_a_merged_shard_and_no_others()
    {
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [shared.Address] }
        );
        var dataset = new Dataset(shared, client, "merged-update", new Random(1));
        await dataset.AddAsync("import", 40);
        for (var append = 1; append <= 10; append++)
        {
            await dataset.AddAsync("append", 20);
            if (append == 3)
                await TrainAsync("");
        }

        var update = await TrainAsync(", start_from: merged-update, rows: new");

        var latest = await client.Datasets.GetVersionAsync(dataset.Name, cancellationToken: Token);
        Assert.Equal([8, 1, 1, 1], latest.Shards.Select(shard => shard.GetRuns().Count));
        Assert.Contains("The update learned 140 new rows, together with", update);

        async Task<string> TrainAsync(string more)
        {
            var config = shared.Scratch("merged-update.yaml");
            await File.WriteAllTextAsync(
                config,
                $"{{ model: merged-update, dataset: merged-update, model_type: trees, input_features: [{{ name: id, type: number }}], output_features: [{{ name: x, type: number }}]{more} }}",
                Token
            );
            return (await shared.Oml("train", config, "--follow")).Done().Out;
        }
    }

    private sealed record Row(long Id, long? Time, string User, double X, int Import, int Since);

    private sealed class Dataset(CasesSilo silo, OrleansMlClient client, string name, Random random)
    {
        private static readonly string[] Splits = ["train", "validation", "test"];

        private readonly List<Row> _rows = [];
        private readonly HashSet<int> _blocked = [];
        private readonly HashSet<string> _erased = [];
        private readonly Dictionary<long, int> _splits = [];
        private long _nextId;

        public string Name => name;

        public async Task AddAsync(string verb, int count, params string[] options)
        {
            List<Row> rows = [];
            while (rows.Count < count)
            {
                var id = _nextId++;
                var delay = random.Next(10) == 0 ? random.Next(400) : 0;
                var time = random.Next(50) == 0 ? (long?)null : (id / 3) - delay;
                var user = $"user{random.Next(40)}@example.com";
                if (!_erased.Contains(user))
                    rows.Add(new(id, time, user, random.Next(1_000) + 0.5, 0, 0));
            }

            // Only rows of the same file name share a row group.
            var path = silo.Scratch($"{name}-{random.Next(2)}.csv");
            await File.WriteAllLinesAsync(
                path,
                [
                    "id,time,user,x",
                    .. rows.Select(row => Invariant($"{row.Id},{row.Time},{row.User},{row.X}")),
                ],
                Token
            );
            (await silo.Oml(["dataset", verb, name, path, .. options])).Done();

            var version = (await GetLatestAsync()).Id.Version;
            _rows.AddRange(rows.Select(row => row with { Import = version, Since = version }));
        }

        public async Task ChangeVerdictAsync()
        {
            var unblocks = _blocked.Count > 0 && random.Next(2) == 0;
            var candidates = unblocks
                ? [.. _blocked]
                : _rows.Select(row => row.Import).Distinct().Skip(1).Except(_blocked).ToList();
            if (candidates.Count == 0)
                return;

            var import = candidates[random.Next(candidates.Count)];
            (
                await silo.Oml(
                    "dataset",
                    unblocks ? "unblock" : "block",
                    $"{name}@{import}",
                    "--reason",
                    "test"
                )
            ).Done();
            _blocked.SymmetricExceptWith([import]);

            // Rows are new from the version that restores them, and a verdict may return to an earlier version.
            var latest = await GetLatestAsync();
            var since = latest
                .Shards.SelectMany(shard => shard.GetRuns())
                .Where(run => run.GetImportVersion() == import);
            if (unblocks)
            {
                Assert.All(since, run => Assert.Equal(latest.Id.Version, run.SinceVersion));
                for (var i = 0; i < _rows.Count; i++)
                    _rows[i] =
                        _rows[i].Import == import
                            ? _rows[i] with
                            {
                                Since = latest.Id.Version,
                            }
                            : _rows[i];
            }
            if (latest.Splits.Time is not null)
                _splits.Clear();
        }

        public void Erase(string user)
        {
            _erased.Add(user);
            _rows.RemoveAll(row => row.User == user);
        }

        public async Task CheckAsync()
        {
            var latest = await GetLatestAsync();
            var stored = await ReadAsync(latest);
            Assert.Equal(
                _rows.Where(row => !_blocked.Contains(row.Import)),
                stored.Select(each => each.Row)
            );

            var byTime = latest.Splits.Time is not null;
            foreach (var (row, split) in stored)
            {
                var earlier = _splits.GetValueOrDefault(row.Id, split);
                Assert.Equal(
                    byTime ? Math.Min(earlier, SplitOf(row, latest.Splits)) : earlier,
                    split
                );
                _splits[row.Id] = split;
            }

            foreach (var statistics in latest.Statistics)
                Compare(
                    statistics,
                    [
                        .. stored
                            .Where(each => Splits[each.Split] == statistics.Split)
                            .Select(each => each.Row),
                    ]
                );

            var first = 0;
            foreach (var shard in byTime ? latest.Shards : [])
            {
                var times = stored
                    .GetRange(first, (int)shard.Rows)
                    .ConvertAll(each => each.Row.Time);
                Assert.Equal(
                    new("time", times.Min() ?? 0, times.Max() ?? 0)
                    {
                        Missing = times.Count(time => time is null),
                    },
                    shard.Times
                );
                first += times.Count;
            }
        }

        private static int SplitOf(Row row, SplitPolicy policy) =>
            (row.Time > policy.TrainUntil!.Time ? 1 : 0)
            + (row.Time > policy.ValidationUntil!.Time ? 1 : 0);

        private static void Compare(SplitStatistics statistics, List<Row> rows)
        {
            var (time, user, x) = (
                statistics.Columns[1],
                statistics.Columns[2],
                statistics.Columns[3]
            );
            var mean = rows.Average(row => row.X);
            Assert.Equal(rows.Count, statistics.Rows);
            Assert.Equal(rows.Count(row => row.Time is null), time.Missing);
            Assert.Equal(
                (rows.Min(row => row.Time), rows.Max(row => row.Time)),
                ((long?)time.Minimum, (long?)time.Maximum)
            );
            Assert.Equal(
                rows.CountBy(row => row.User).ToDictionary(),
                user.Values.ToDictionary(value => value.Value, value => (int)value.Count)
            );
            Assert.Equal(mean, x.Mean!.Value, 1e-6);
            Assert.Equal(
                Math.Sqrt(rows.Average(row => Math.Pow(row.X - mean, 2))),
                x.StandardDeviation!.Value,
                1e-6
            );

            // A merged distribution may be off by the gap between two of its 33 points.
            var tolerance = (rows.Count / 32.0) + 1;
            Assert.All(x.Quantiles, point =>
                Assert.Equal(rows.Count(row => row.X <= point.Value), point.Rank, tolerance)
            );
        }

        private async Task<List<(Row Row, int Split)>> ReadAsync(DatasetManifest version)
        {
            var runs = version
                .Shards.SelectMany(shard => shard.GetRuns())
                .SelectMany(run => Enumerable.Repeat(run, (int)run.Rows));
            List<DatasetPreviewRow> rows = [];
            while (rows.Count < version.Rows)
                rows.AddRange(
                    (
                        await client.Datasets.PreviewAsync(
                            name,
                            offset: rows.Count,
                            limit: 100,
                            cancellationToken: Token
                        )
                    ).Rows
                );

            return
            [
                .. rows.Zip(runs, (row, run) =>
                    (
                        new Row(
                            row.Values["id"].GetInt64(),
                            long.TryParse(
                                row.Values["time"].ToString(),
                                CultureInfo.InvariantCulture,
                                out var time
                            )
                                ? time
                                : null,
                            row.Values["user"].GetString()!,
                            row.Values["x"].GetDouble(),
                            run.GetImportVersion(),
                            run.SinceVersion
                        ),
                        Array.IndexOf(Splits, row.Split)
                    )
                ),
            ];
        }

        private Task<DatasetManifest> GetLatestAsync() =>
            client.Datasets.GetVersionAsync(name, cancellationToken: Token);
    }
}
