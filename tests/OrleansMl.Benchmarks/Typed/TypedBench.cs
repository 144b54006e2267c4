using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>The CPU time of a silo and its database per typed call in a grain, against ML.NET's FastTree and an earlier release.</summary>
internal static class TypedBench
{
    private const string Unit = "CPU µs";
    private const string LoopPart = "loop";
    private const int MaxWarmUps = 3;
    private const double MaxCompilingFraction = 0.05;

    // The baseline's rounds have fewer calls, so that both sides' take a similar time.
    private const int BaselineDivisor = 2;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.Only is ShopBench.Part or ShopBench.KnownPart)
            return await ShopBench.RunAsync(options, cancellationToken);

        if (options.Only is AddedCostBench.TrackingPart or AddedCostBench.WindowsPart)
            return await AddedCostBench.RunAsync(options, cancellationToken);

        if (options.Only is RuleBench.Part)
            return await RuleBench.RunAsync(options, cancellationToken);

        if (options.Only is OpenPredictionsBench.PostgreSqlPart or OpenPredictionsBench.SqlitePart)
            return await OpenPredictionsBench.RunAsync(options, cancellationToken);

        var trainingRows = options.Scaled(10_000, min: 500);
        await using var app = await TypedApp.CreateAsync(cancellationToken);
        await app.TrainAsync(trainingRows, cancellationToken);
        await using var baseline = options.Baseline is null
            ? null
            : BaselineApp.Start(options.Baseline, trainingRows);
        List<BenchRow> rows = [];
        if (options.Only is not LoopPart)
            rows.AddRange(
                await CompareWithFastTreeAsync(app, trainingRows, options, cancellationToken),
                await CompareWithBaselineAsync(
                    "tracked prediction",
                    TypedWork.Tracked,
                    calls: 40_000,
                    limit: 1.1
                ),
                await CompareWithBaselineAsync(
                    $"outcome, {TypedApp.Callers} callers",
                    TypedWork.Outcomes,
                    calls: 8_192,
                    limit: 1.1
                )
            );

        const string Case =
            "prediction and outcome by key, with continuous training and its cycles";
        rows.AddRange(
            await CompareWithBaselineAsync(
                $"{Case}, {TypedApp.Callers} callers",
                TypedWork.Cases,
                calls: 20_000,
                limit: 0.35
            ),
            await CompareWithBaselineAsync(
                $"{Case}, in batches",
                TypedWork.Batches,
                calls: 40_000,
                limit: 0.2
            ),
            BenchRow.Measured(
                "their size on disk, with indexes",
                "bytes",
                await app.MeasureBytesAsync(cancellationToken)
            )
        );
        var durable = await app.MeasureAsync(
            TypedWork.LoneCaller,
            options.Scaled(2_000, min: 10),
            cancellationToken
        );
        rows.Add(BenchRow.Measured("durable prediction, one caller", Unit, durable.Total));
        return new BenchReport(BenchReport.DescribeMachine(), rows);

        async Task<BenchRow> CompareWithBaselineAsync(
            string name,
            TypedWork work,
            int calls,
            double limit
        )
        {
            var count = options.Scaled(calls, min: BaselineDivisor);
            var row = await CompareAsync(
                $"{name}, against the baseline",
                () => app.MeasureAsync(work, count, cancellationToken),
                baseline is null
                    ? null
                    : () => baseline.MeasureAsync(work, count / BaselineDivisor, cancellationToken),
                limit,
                options
            );
            return baseline is null
                ? row with
                {
                    Note = $"{row.Note}; name a built checkout of 7808fc409 with --baseline",
                }
                : row;
        }
    }

    private static async Task<BenchRow> CompareWithFastTreeAsync(
        TypedApp app,
        int trainingRows,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var file = await app.OpenModelAsync(cancellationToken);
        var attributes = ModelProto
            .Parser.ParseFrom(file)
            .Graph.Node.Single(node => node.OpType == "TreeEnsemble")
            .Attribute;
        var trees = attributes.Single(each => each.Name == "tree_roots").Ints.Count;
        var leaves = attributes.Single(each => each.Name == "leaf_targetids").Ints.Count / trees;
        using var peer = new FastTreePeer(
            TypedApp.GenerateTrainingRows(trainingRows),
            trees,
            leaves
        );

        var count = options.Scaled(50_000, min: 100);
        var row = await CompareAsync(
            $"prediction, {trees} trees of {leaves} leaves, against FastTree",
            () => app.MeasureAsync(TypedWork.Untracked, count, cancellationToken),
            () => Task.FromResult(peer.Measure(Math.Min(count, TypedApp.Rows.Length))),
            limit: 1.5,
            options
        );
        return row with { Note = $"accuracy {app.Accuracy:F3}, FastTree's {peer.Accuracy:F3}" };
    }

    public static async Task<BenchRow> CompareAsync(
        string name,
        Func<Task<TypedCost>> measure,
        Func<Task<TypedCost>>? measurePeer,
        double limit,
        BenchOptions options
    )
    {
        await WarmUpAsync(measure, options);
        if (measurePeer is not null)
            await WarmUpAsync(measurePeer, options);

        List<TypedCost> ours = [];
        List<double> theirs = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            ours.Add(await measure());
            if (measurePeer is not null)
                theirs.Add((await measurePeer()).Total);
        }

        var database = BenchRow.Median(ours.ConvertAll(cost => cost.Database));
        return BenchRow.Against(
            name,
            Unit,
            ours.ConvertAll(cost => cost.Total),
            theirs,
            largerIsBetter: false,
            $"PostgreSQL takes {database:F1} µs of ours",
            limit
        );
    }

    // The JIT compiler optimizes in the background, and its CPU time would count for whichever side is running.
    private static async Task WarmUpAsync(Func<Task<TypedCost>> measure, BenchOptions options)
    {
        for (var round = 0; round < MaxWarmUps && !options.IsSmokeTest; round++)
        {
            var cost = await measure();
            if (round > 0 && cost.Compiling < MaxCompilingFraction * cost.Silo)
                return;
        }
    }
}
