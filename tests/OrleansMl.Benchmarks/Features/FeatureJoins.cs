using OrleansMl.Benchmarks.Operations;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Benchmarks.Features;

/// <summary>Joins ten million rows to ten views of a million rows, Parquet to Parquet, and compares with DuckDB's ASOF JOIN.</summary>
internal static class FeatureJoins
{
    private const int Rows = 10_000_000;
    private const int Keys = 1_000_000;
    private const int Views = 10;

    public static async Task<BenchRow> RunAsync(
        BenchSilo silo,
        string duckDb,
        BenchOptions options,
        CancellationToken stop
    )
    {
        var (rows, keys) = (options.Scaled(Rows), options.Scaled(Keys));
        var folder = Directory.CreateTempSubdirectory("oml-join-").FullName;
        try
        {
            await PeerAsync("make");
            using var client = FeaturesBench.Connect(silo);
            await ImportAsync("rows");
            for (var view = 0; view < Views; view++)
            {
                await ImportAsync($"view{view}");
                await client.Features.SaveAsync(
                    $"view{view}",
                    $"{{ dataset: view{view}, keys: [entity], time: at }}",
                    stop
                );
            }
            await FeaturesBench.DoAsync(client, "features", "views: []", stop);
            var views = string.Join(", ", Enumerable.Range(0, Views).Select(view => $"view{view}"));
            List<double> ours = [];
            List<double> peer = [];
            for (var round = 0; round < options.Rounds; round++)
            {
                // The same output would reuse the shards of the previous round.
                var ask =
                    $"{{ dataset: rows, time: at, output: joined{round}, features: [{views}] }}";
                ours.Add(await FeaturesBench.DoAsync(client, "training-set", ask, stop));
                peer.Add(await PeerAsync("join"));
            }
            return BenchRow.Against(
                $"{rows:N0} rows joined with {Views} views",
                "s",
                ours,
                peer,
                largerIsBetter: false,
                limit: 1.2
            );

            Task ImportAsync(string name) =>
                client.Datasets.ImportAsync(
                    name,
                    [Path.Combine(folder, $"{name}.parquet")],
                    new DatasetImportOptions
                    {
                        Splits = new SplitPolicy { Validation = 0, Test = 0 },
                    },
                    cancellationToken: stop
                );
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        async Task<double> PeerAsync(string what)
        {
            var script = Path.Combine(AppContext.BaseDirectory, "peers", "join_duckdb.mjs");
            var told = await Measurement.RunAsync(
                "/bin/sh",
                [
                    "-c",
                    "cd \"$0\" && exec node \"$@\"",
                    duckDb,
                    script,
                    what,
                    folder,
                    $"{rows}",
                    $"{keys}",
                    $"{Views}",
                ],
                new Dictionary<string, string>(),
                stop
            );
            return told.GetProperty("seconds").GetDouble();
        }
    }
}
