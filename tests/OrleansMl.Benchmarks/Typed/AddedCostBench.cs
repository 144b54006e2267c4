using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>What tracking and windows add to the CPU time of a typed prediction, on PostgreSQL. Models with and without them take turns.</summary>
internal sealed class AddedCostBench(
    TypedApp app,
    BenchOptions options,
    CancellationToken cancellationToken
)
{
    public const string TrackingPart = "tracking";
    public const string WindowsPart = "windows";

    private const int Customers = 5_000;

    private static readonly MixedRow[] Table = [.. MixedTable.Generate(10_000, seed: 2)];

    private static readonly TrainingOptions<CustomerRow> Plain = new()
    {
        Ignore = [row => row.Case, row => row.Customer, row => row.Time],
        TrackOutcomes = false,
    };

    private static readonly TrainingOptions<CustomerRow> Timed = new()
    {
        Key = row => row.Case,
        Time = row => row.Time,
        Ignore = [row => row.Customer],
    };

    private static readonly TrainingOptions<CustomerRow> WithWindows = Timed with
    {
        Windows =
        [
            new(row => row.Customer, TimeSpan.FromDays(30)),
            new(row => row.Customer, TimeSpan.FromDays(365), WindowAggregation.Sum, row => row.N0),
            new(row => row.Customer, TimeSpan.FromDays(365), WindowAggregation.Mean, row => row.N1),
        ],
    };

    private readonly Random _random = new(3);

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var app = await TypedApp.CreateAsync(cancellationToken);
        await app.StartAsync(_ => { }, cancellationToken);
        var bench = new AddedCostBench(app, options, cancellationToken);
        return new(
            BenchReport.DescribeMachine(),
            options.Only is TrackingPart
                ? await bench.CompareTrackingAsync()
                : [await bench.CompareWindowsAsync()]
        );
    }

    private async Task<BenchRow[]> CompareTrackingAsync()
    {
        var untracked = await TrainAsync("untracked", Plain, policy: null);
        var byId = await TrainAsync("by-id", Plain, new() { Durable = false });
        var byKey = await TrainAsync(
            "by-key",
            Plain,
            new() { Durable = false, Key = nameof(CustomerRow.Case) }
        );
        var calls = options.Scaled(40_000, min: 10);
        return
        [
            await CompareAsync(
                "durable: false, against no tracking",
                byId,
                untracked,
                calls,
                callers: 1,
                limit: 1.5
            ),
            await CompareAsync(
                "the same with a key",
                byKey,
                untracked,
                calls,
                callers: 1,
                limit: 1.5
            ),
        ];
    }

    private async Task<BenchRow> CompareWindowsAsync()
    {
        RetrainingPolicy policy = new() { Key = nameof(CustomerRow.Case) };
        return await CompareAsync(
            $"three windows against none, with continuous training and {TypedApp.Callers} callers",
            await TrainAsync("with", WithWindows, policy),
            await TrainAsync("without", Timed, policy),
            options.Scaled(12_800, min: TypedApp.Callers),
            TypedApp.Callers,
            limit: 3
        );
    }

    private async Task<IPredictor<CustomerRow, bool>> TrainAsync(
        string model,
        TrainingOptions<CustomerRow> training,
        RetrainingPolicy? policy
    )
    {
        var random = new Random(1);
        var first = TimeProvider.System.GetUtcNow().UtcDateTime.AddDays(-400);
        var rows = MixedTable
            .Generate(options.Scaled(10_000, min: 500), seed: 1)
            .Select((row, i) => Draw(row, random, first.AddMinutes(40 * i)));
        var predictor = await app.Get<OrleansMlContext>()
            .TrainAsync([.. rows], row => row.Label, model, training, cancellationToken);
        if (policy is null)
            return predictor;

        await app.Get<IGrainFactory>()
            .GetGrain<IModelRetrainingGrain>(model)
            .StartAsync(policy, "bench", cancellationToken);
        await app.AwaitCycleAsync(model, cancellationToken);

        // A predictor learns of the key when it next reads the model's description.
        await predictor.CheckAsync(cancellationToken);
        return predictor;
    }

    private Task<BenchRow> CompareAsync(
        string name,
        IPredictor<CustomerRow, bool> with,
        IPredictor<CustomerRow, bool> without,
        int calls,
        int callers,
        double limit
    ) =>
        TypedBench.CompareAsync(
            name,
            () => MeasureAsync(with, calls, callers),
            () => MeasureAsync(without, calls, callers),
            limit,
            options
        );

    /// <summary>Measures calls until their predictions are stored and monitored.</summary>
    private Task<TypedCost> MeasureAsync(
        IPredictor<CustomerRow, bool> predictor,
        int calls,
        int callers
    )
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        var shares = Enumerable
            .Range(0, calls)
            .Select(i => Draw(Table[i % Table.Length], _random, now.AddMicroseconds(50 * i)))
            .Index()
            .GroupBy(each => each.Index % callers, each => each.Item)
            .ToList();
        return app.MeasureAsync(calls, async () =>
        {
            await Task.WhenAll(
                shares.Select(share => Task.Run(() => CallAsync(share), cancellationToken))
            );
            await app.Get<PredictionLog>().FlushAsync(cancellationToken);
            app.Get<CallWatcher>().Drain();
        });

        async Task CallAsync(IEnumerable<CustomerRow> rows)
        {
            foreach (var row in rows)
                await predictor.PredictAsync(row, cancellationToken);
        }
    }

    private static CustomerRow Draw(MixedRow row, Random random, DateTime time) =>
        new(row)
        {
            Case = Guid.NewGuid(),
            Customer = $"c{random.Next(Customers)}",
            Time = time,
        };
}
