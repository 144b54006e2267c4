using System.Collections.Concurrent;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Benchmarks.Features;

/// <summary>Swaps snapshots 100 times under read load. Each snapshot holds one value throughout, so a torn read is detectable.</summary>
internal static class FeatureSwaps
{
    private const int Swaps = 100;
    private const int Keys = 200;
    private const int Readers = 4;

    public static async Task<IEnumerable<BenchRow>> RunAsync(
        BenchSilo silo,
        BenchOptions options,
        CancellationToken stop
    )
    {
        using var client = FeaturesBench.Connect(silo);
        await ImportAsync(0);
        foreach (var view in new[] { "left", "right" })
            await client.Features.SaveAsync(
                view,
                $"{{ dataset: swapped, keys: [entity], time: at, features: [{{ name: {view}_a, value: a }}, {{ name: {view}_b, value: b }}] }}",
                stop
            );
        await FeaturesBench.DoAsync(client, "features", "views: []", stop);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var (reads, failed, mixed) = (0L, 0L, 0L);
        var snapshots = new ConcurrentDictionary<long, double>();
        var readers = Enumerable
            .Range(0, options.IsSmokeTest ? 1 : Readers)
            .Select(seed => Task.Run(() => ReadAsync(seed), stop));
        var reading = Task.WhenAll(readers);
        for (var swap = 1; swap <= options.Scaled(Swaps); swap++)
        {
            await ImportAsync(swap);
            await FeaturesBench.DoAsync(client, "features", "views: []", stop);
        }
        await over.CancelAsync();
        await reading;
        return
        [
            Row(
                $"reads that failed, of {reads:N0} while {snapshots.Count} snapshots answered",
                failed
            ),
            Row("answers that mixed two snapshots", mixed),
        ];

        async Task ReadAsync(int seed)
        {
            var random = new Random(seed);
            using var own = new OrleansMlClient(
                new OrleansMlClientOptions { Endpoints = [silo.Url], MaxRetries = 0 }
            );
            while (!over.IsCancellationRequested)
            {
                try
                {
                    var read = await own.Features.ReadAsync(
                        ["left", "right"],
                        [
                            .. Enumerable
                                .Range(0, 5)
                                .Select(_ => new Dictionary<string, object?>
                                {
                                    ["entity"] = random.Next(Keys),
                                }),
                        ],
                        cancellationToken: stop
                    );
                    Interlocked.Increment(ref reads);
                    var values = read
                        .Rows.SelectMany(row => row.Values)
                        .Select(value => value.GetDouble())
                        .Distinct()
                        .ToList();
                    if (
                        values.Count != 1
                        || snapshots.GetOrAdd(read.Snapshot, values[0]) != values[0]
                    )
                        Interlocked.Increment(ref mixed);
                }
                catch (OrleansMlException)
                {
                    Interlocked.Increment(ref failed);
                }
            }
        }

        async Task ImportAsync(int number)
        {
            var file = Path.Combine(silo.Folder, "swapped.csv");
            await File.WriteAllLinesAsync(
                file,
                [
                    "entity,at,a,b",
                    .. Enumerable
                        .Range(0, Keys)
                        .Select(key => $"{key},2025-01-01,{number}.5,{number}.5"),
                ],
                stop
            );
            await client.Datasets.ImportAsync(
                "swapped",
                [file],
                new DatasetImportOptions { CommandId = $"swap-{number}" },
                cancellationToken: stop
            );
        }
    }

    private static BenchRow Row(string name, long count) =>
        new(name, "", count, null, null, "0", count == 0) { Rounds = 1 };
}
