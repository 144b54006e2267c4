using System.Globalization;
using System.Runtime;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>
/// The CPU time of what users do, through each interface, on both databases. Two silos take turns, of which one has a hundred times the
/// stored state. They share this process, so their code is equally warm.
/// </summary>
internal static class MatrixBench
{
    private const int SmallState = 3_000;
    private const int Growth = 100;

    // Calls add to the state, so the small silo gets few rows.
    private const int MaxRowsPerRound = 300;

    // The JIT optimizes a method after two times 30 calls.
    private const int MinWarmUpCalls = 200;
    private const int MaxWarmUpRows = 10_000;
    private const int MaxCompiledMethods = 5;

    private static readonly TimeSpan RoundCost = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan MaxWarmUpCost = TimeSpan.FromMilliseconds(500);

    private static readonly (string Name, Func<MatrixSilo, Task<Operation[]>> SetUp)[] Parts =
    [
        ("transport", DataOperations.TransportAsync),
        ("plain", PredictionOperations.PlainAsync),
        ("tracked", PredictionOperations.TrackedAsync),
        ("background", PredictionOperations.BackgroundAsync),
        ("windows", PredictionOperations.WindowsAsync),
        ("features", PredictionOperations.FeaturesAsync),
        ("recommend", TaskOperations.RecommendAsync),
        ("forecast", TaskOperations.ForecastAsync),
        ("publish", EventOperations.PublishAsync),
        ("learn", EventOperations.LearnAsync),
        ("datasets", DataOperations.DatasetsAsync),
        ("train", DataOperations.TrainAsync),
        ("devices", DeviceOperations.CreateAsync),
    ];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var problem = await PythonPeer.FindProblemAsync(options, ["pandas"], cancellationToken);
        List<BenchRow> others = problem is null
            ? []
            : [BenchRow.Skipped(Callers.PythonClient, problem)];
        DatabaseProvider[] providers = options.IsSmokeTest
            ? [DatabaseProvider.Sqlite]
            : [DatabaseProvider.Sqlite, DatabaseProvider.PostgreSql];
        var state = options.Scaled(SmallState, min: 100);

        List<Cell> cells = [];
        foreach (var provider in Select(providers, each => $"{each}", options))
        {
            await using var small = await MatrixSilo.StartAsync(
                provider,
                state,
                options,
                cancellationToken
            );
            await using var large = options.IsSmokeTest
                ? null
                : await MatrixSilo.StartAsync(provider, Growth * state, options, cancellationToken);
            foreach (var (name, setUp) in Select(Parts, part => part.Name, options))
            {
                cancellationToken.ThrowIfCancellationRequested();
                try
                {
                    var operations = await setUp(small);
                    foreach (
                        var pair in operations.Zip(large is null ? operations : await setUp(large))
                    )
                        await MeasureAsync(
                            provider,
                            new(small, pair.First),
                            new(large ?? small, pair.Second)
                        );
                }
                catch (Exception error) when (!cancellationToken.IsCancellationRequested)
                {
                    others.Add(BenchRow.Crashed($"{provider}: {name}", error));
                }
            }
        }
        return new(BenchReport.DescribeMachine(), [.. others, .. MatrixReport.ToRows(cells)]);

        async Task MeasureAsync(DatabaseProvider provider, Side small, Side large)
        {
            var operation = small.Operation;
            foreach (var rows in operation.Sizes)
            foreach (
                var (index, way) in Select(
                    [.. operation.Ways.Index()],
                    way => way.Item.Interface,
                    options
                )
            )
            {
                if (way.Interface is not Callers.PythonClient || problem is null)
                {
                    Cell cell = new(
                        $"{provider}",
                        operation.Name,
                        rows,
                        way.Interface,
                        operation.ReadsState || way.ReadsState,
                        [],
                        []
                    );
                    await FillAsync(cell, index, small, large, options);
                    cells.Add(cell);
                }
            }
        }
    }

    /// <summary>Returns the items that <c>--only</c> names, or all if it names none of them.</summary>
    private static T[] Select<T>(T[] items, Func<T, string> getName, BenchOptions options)
    {
        var names = options.Only?.Split(',') ?? [];
        var named = Array.FindAll(items, item =>
            names.Contains(getName(item), StringComparer.OrdinalIgnoreCase)
        );
        return named is [] ? items : named;
    }

    private static async Task FillAsync(
        Cell cell,
        int way,
        Side small,
        Side large,
        BenchOptions options
    )
    {
        var calls = options.IsSmokeTest ? 1 : await WarmUpAsync(large, way, cell.Rows);
        if (!options.IsSmokeTest)
            await small.RunAsync(way, cell.Rows, calls: 1);

        // A cell that seems to grow gets more rounds, because one in a hundred does so by chance.
        do
        {
            await CpuMeter.WaitUntilQuietAsync();
            cell.Small.Add((await small.RunAsync(way, cell.Rows, calls)).TotalMicroseconds);
            cell.Large.Add((await large.RunAsync(way, cell.Rows, calls)).TotalMicroseconds);
        } while (cell.Small.Count < options.Rounds * (cell.Grows && !options.IsSmokeTest ? 3 : 1));

        await Console.Error.WriteLineAsync(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{cell.Name}: {cell.Cost:N0} µs, × {cell.Growth:0.00}"
            )
        );
    }

    /// <summary>Calls until the JIT has little left to do, and returns the number of calls per round.</summary>
    private static async Task<int> WarmUpAsync(Side side, int way, int rows)
    {
        var most = side.Operation.IsSingleCall ? 1 : MaxRowsPerRound / rows;
        var cost = await side.RunAsync(way, rows, calls: 1);
        var spent = TimeSpan.Zero;
        for (var made = 0; spent + cost < MaxWarmUpCost; )
        {
            var calls = (int)
                Math.Clamp(
                    RoundCost / cost,
                    1,
                    side.Operation.IsSingleCall ? 1 : MaxWarmUpRows / rows
                );
            var compiled = JitInfo.GetCompiledMethodCount();
            cost = await side.RunAsync(way, rows, calls);
            spent += cost * calls;
            made += calls;
            if (
                made >= MinWarmUpCalls
                && JitInfo.GetCompiledMethodCount() - compiled < MaxCompiledMethods
            )
                break;
        }
        return (int)Math.Clamp(RoundCost / cost, 1, most);
    }

    private sealed record Side(MatrixSilo Silo, Operation Operation)
    {
        /// <summary>Runs calls one after the other, and returns the CPU time of one.</summary>
        public async Task<TimeSpan> RunAsync(int way, int rows, int calls)
        {
            var batches = Silo.Draw(rows * calls);
            if (Operation.Before is { } before)
                await before(batches);

            List<Func<Task>> prepared = [];
            foreach (var batch in batches.Chunk(rows))
                prepared.Add(await Operation.Ways[way].Prepare(batch));

            var cost = await CpuMeter.MeasureAsync(Silo.Database, async () =>
            {
                foreach (var call in prepared)
                    await call();
                if (Operation.After is { } after)
                    await after();
            });
            return cost / calls;
        }
    }
}
