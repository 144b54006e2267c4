using OrleansMl.Benchmarks.Federated;
using OrleansMl.Core.Outcomes;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>The CPU time of an outcome by key, and the silo's memory, with 100,000 and with ten million open predictions.</summary>
internal sealed class OpenPredictionsBench(
    TypedApp app,
    BenchDatabase database,
    BenchOptions options
)
{
    public const string PostgreSqlPart = "open";
    public const string SqlitePart = "open-sqlite";

    private const int RowsPerCall = 50_000;
    private const int WarmUps = 2;
    private const double MaxCostRatio = 1.5;
    private const double MaxAddedMebibytes = 256;

    private readonly int _outcomes = options.Scaled(4_000, min: 10);
    private int _predicted;

    private ITypedBenchGrain Grain =>
        app.Get<IGrainFactory>().GetGrain<ITypedBenchGrain>(TypedApp.Model);

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var provider =
            options.Only is SqlitePart ? DatabaseProvider.Sqlite : DatabaseProvider.PostgreSql;
        var database = await BenchDatabase.StartAsync(provider, cancellationToken);
        await using var app = new TypedApp(database);
        await app.TrainAsync(options.Scaled(10_000, min: 500), cancellationToken);

        // A cycle's cost depends on its rows, and would hide that of the outcomes.
        await new TypedLoop(app.Get<IGrainFactory>(), TypedApp.Model).StartAsync(
            IOutcomeRowStore.MaxCounted,
            cancellationToken
        );

        var bench = new OpenPredictionsBench(app, database, options);
        var few = await bench.MeasureAsync(options.Scaled(100_000, min: 200));
        var many = await bench.MeasureAsync(options.Scaled(10_000_000, min: 2_000));
        return new(
            BenchReport.DescribeMachine(),
            [
                BenchRow.Against(
                    $"outcome by key on {provider}, against a hundredth of the open predictions",
                    "CPU µs",
                    many.Costs,
                    few.Costs,
                    largerIsBetter: false,
                    limit: MaxCostRatio
                ),
                BenchRow.AtMost(
                    "added resident memory",
                    "MiB",
                    many.Mebibytes - few.Mebibytes,
                    MaxAddedMebibytes
                ),
            ]
        );
    }

    /// <summary>Predicts until there are so many rows, and then reports outcomes that are scattered over the new ones.</summary>
    private async Task<(List<double> Costs, double Mebibytes)> MeasureAsync(int rows)
    {
        var stride = (rows - _predicted) / ((WarmUps + options.Rounds) * _outcomes);
        for (; _predicted < rows; _predicted += Math.Min(RowsPerCall, rows - _predicted))
            await Grain.OpenCasesAsync(
                Math.Min(RowsPerCall, rows - _predicted),
                Math.Max(1, stride)
            );

        List<double> costs = [];
        for (var round = -WarmUps; round < options.Rounds; round++)
        {
            var before = Environment.CpuUsage.TotalTime + database.ServerProcessorTime;
            var accepted = await Grain.CloseCasesAsync(_outcomes, TypedApp.Callers);
            if (accepted != _outcomes)
                throw new InvalidOperationException(
                    $"{accepted} of {_outcomes} outcomes were accepted."
                );

            var spent = Environment.CpuUsage.TotalTime + database.ServerProcessorTime - before;
            costs.Add(spent.TotalMicroseconds / _outcomes);
        }

        return (costs[WarmUps..], Environment.WorkingSet / 1_048_576.0);
    }
}
