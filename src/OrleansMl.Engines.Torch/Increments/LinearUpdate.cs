using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Increments.Rows;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Updates a linear model on new rows, without reading all old ones.</summary>
/// <remarks>
/// The served weights are a stable model plus a multiple of a correction. The stable weights take one penalized step on the new rows, with the
/// earlier scores as offsets. A weighted sample of old rows, the anchors, stands in for the loss of all old rows: their targets are the earlier
/// model's own predictions, so they contribute its curvature and none of their label noise (<see cref="Solvers.OffsetLoss"/>). The result is
/// close to a full retraining. The correction is a second linear model on the stable scores. It weights rows by an exponential decay of their
/// age, and has a term for the age, so that it follows a trend to the present. Each update replaces the correction, so its noise does not
/// accumulate, and <see cref="Blend"/> chooses its multiple. Both parts are stored for the next update (<see cref="CarriedArrays"/>).
/// </remarks>
/// <param name="heartbeat">Called before each pass over the rows; may throw to stop.</param>
internal sealed class LinearUpdate(
    TrainingPlan plan,
    SplitTable table,
    RefitRows rows,
    CarriedArrays carried,
    Action heartbeat
) : IRefittedMember
{
    /// <summary>The periods of old rows that the correction learns from.</summary>
    public const double RecentPeriods = 5;

    // A row's weight in the correction has a short half-life for the level, and a long one for the trend. Both are in periods.
    private const double ShortHalfLife = 0.25;
    private const double LongHalfLife = 3;
    private const double LongWeight = 0.3;

    /// <summary>The weight of the old sample in the correction, relative to the recent rows. It holds the weights that those do not determine.</summary>
    private const double AnchorFraction = 0.02;
    private const int MaxAnchorRows = 2_000;

    /// <summary>More recent rows would hardly change the correction.</summary>
    private const int MaxRecentRows = 12_000;

    /// <summary>Keeps the correction from learning rare values and terms a second time.</summary>
    private const double RarePenaltyFactor = 64;

    private static readonly Ballot Factors = new(
        [0, 0.25, 0.5, 0.75, 1, 1.25],
        Prior: 0.7,
        PriorWeight: 1,
        Memory: 0.85
    );

    private static readonly InputPlan Trend = new(
        "?trend",
        "",
        new NumberTransform(0, 0, 1),
        [new FlattenLayer()],
        Width: 1
    );

    private readonly Continuation _continuation = plan.Continuation!;
    private OptimizerConfig? _optimizer;

    private ModelPlan Model => plan.Model;

    /// <summary>Whether old rows hold targets or inputs that the start version has not learned, so that its predictions cannot stand in for them.</summary>
    private bool IsNewTask =>
        _continuation.Weights.Inputs.Count < Model.Inputs.Count
        || Model.Heads.Any(head =>
            !_continuation.Weights.Heads.Contains(head.Name)
            || _continuation.Start.Head(head.Name)!.Classes.Count < head.Classes.Count
        );

    public IFittedModel? OpenStart() =>
        _continuation.Weights.Heads.Count < Model.Heads.Count
            ? null
            : ToModel(
                StartWeights.SuppressNewClasses(Model, _continuation, ReadModel(carried.GetServed))
            );

    public MemberFit Fit(bool isServed)
    {
        _optimizer ??= PenaltyTuning.Choose(
            plan,
            table.Take(rows.Learned(isServed, RowRoles.Sample)),
            heartbeat
        );
        var earlier = ToModel(ReadModel(carried.GetStable));
        var learned = rows.Learned(isServed);
        var sample = rows.With(RowRoles.Sample);

        // Without a sample, the new rows show where the old ones lay.
        var anchors = sample.Length > 0 ? sample : learned;
        var represented =
            sample.Length > 0
                ? rows.SampleWeights(sample)
                : Repeat(rows.OldRows.Values.Sum() / learned.Length, learned.Length);
        var stableRows = table
            .Take([.. learned, .. anchors])
            .Weight([.. Repeat(1, learned.Length), .. represented]);
        var step = Solve(
            Model,
            stableRows.Offset(earlier.Score(stableRows)),
            IsNewTask && sample.Length > 0 ? null : learned.Length,
            _optimizer
        );
        var stable = Add(earlier.Arrays, _ => 1, step.Arrays);

        var recent = rows.LacksClass
            ? null
            : FitRecent(ToModel(stable), anchors, represented, isServed);
        var blends = Vote(earlier, rows.Voters(isServed));
        var served = recent is null
            ? stable
            : Add(stable, head => blends[head].CorrectionFactor(Factors, rows.PeriodRows), recent);
        return new(ToModel(served, step.Notes))
        {
            LongRun = ToModel(stable),
            Carried =
            [
                .. ToArrays(CarriedArrays.Stable, stable),
                .. ToArrays(CarriedArrays.Recent, recent ?? []),
                .. blends.Zip(Model.Heads, (blend, head) => blend.ToArray(head)),
            ],
        };
    }

    private static double[] Repeat(double value, int count) => [.. Enumerable.Repeat(value, count)];

    /// <summary>Adds a multiple of each output's weights and biases.</summary>
    private static List<float[]> Add(
        IReadOnlyList<float[]> arrays,
        Func<int, double> factorOf,
        IReadOnlyList<float[]> others
    ) =>
        [
            .. arrays.Select(
                (array, i) =>
                    array
                        .Zip(others[i], (own, other) => (float)(own + (factorOf(i / 2) * other)))
                        .ToArray()
            ),
        ];

    private List<float[]> FitRecent(
        LinearModel stable,
        int[] anchors,
        double[] represented,
        bool isServed
    )
    {
        var learned = RowTables.Thin(
            rows.Learned(isServed, RowRoles.Recent | RowRoles.Open),
            MaxRecentRows
        );
        var ages = rows.PeriodsBeforeAim(learned, isServed);
        var weights = Array.ConvertAll(ages, age =>
            Math.Pow(0.5, Math.Abs(age) / ShortHalfLife)
            + (LongWeight * Math.Pow(0.5, Math.Abs(age) / LongHalfLife))
        );
        var thinned = RowTables.Thin([.. Enumerable.Range(0, anchors.Length)], MaxAnchorRows);
        var scale = AnchorFraction * weights.Sum() / Math.Max(1, thinned.Sum(i => represented[i]));
        var recent = table
            .Take([.. learned, .. thinned.Select(i => anchors[i])])
            .Weight([.. weights, .. thinned.Select(i => scale * represented[i])]);

        var trend = new RowStore<float>(recent.Rows, 1);
        foreach (var (row, age) in ages.Index())
            trend[row][0] = (float)age;
        var optimizer = _optimizer! with
        {
            Penalty = _optimizer.Penalty * (Model.HasVocabulary() ? RarePenaltyFactor : 1),
            CategoryPenalties = _optimizer.CategoryPenalties?.ToDictionary(
                input => input.Key,
                input => input.Value * RarePenaltyFactor
            ),
        };
        var fitted = Solve(
            LinearStarts.WithInputs(Model, [.. Model.Inputs, Trend]),
            recent.Offset(stable.Score(recent)) with
            {
                Features = [.. recent.Features, new FeatureColumn.Dense(trend)],
            },
            learned.Length,
            optimizer
        );

        // Predictions have the age 0, so they need no weight for it.
        return
        [
            .. fitted.Arrays.Select(
                (array, i) =>
                    i % 2 == 1
                        ? array
                        :
                        [
                            .. array
                                .Chunk(Model.CombinerWidth + 1)
                                .SelectMany(output => output[..^1]),
                        ]
            ),
        ];
    }

    /// <summary>Returns the change of the weights. The rows from <paramref name="firstAnchor"/> on resist it, whatever their targets.</summary>
    private LinearModel Solve(
        ModelPlan model,
        SplitTable offsetRows,
        int? firstAnchor,
        OptimizerConfig optimizer
    ) =>
        LinearModel.Fit(
            model,
            offsetRows with
            {
                Targets =
                [
                    .. offsetRows.Targets.Select(target =>
                        target with
                        {
                            FirstAnchor = firstAnchor,
                        }
                    ),
                ],
            },
            optimizer,
            LinearModel.Zeros(model),
            isRough: false,
            heartbeat
        );

    /// <summary>Lets the new rows vote on the correction's factor, by the start version's predictions for them.</summary>
    private List<Blend> Vote(LinearModel earlier, int[] voters)
    {
        var blends = Model
            .Heads.Select(head => Blend.Read(carried, _continuation.Start, head))
            .Select(blend => blend with { LearnedRows = blend.LearnedRows + rows.Count(voters) })
            .ToList();
        var bias = _continuation.Start.StoredName(ParameterNames.Of(Model)[^1].Name);
        if (
            IsNewTask
            || rows.LacksClass
            || voters.Length == 0
            || carried.Find(CarriedArrays.Recent, bias) is null
        )
            return blends;

        var batch = table.Take(RowTables.Thin(voters));
        var stable = earlier.Score(batch);
        var correction = ToModel(Read(name => carried.Find(CarriedArrays.Recent, name)!))
            .Score(batch);
        var periods = rows.PeriodsOf(voters);
        return
        [
            .. blends.Select(
                (blend, i) =>
                    blend.VoteOnCorrection(
                        Factors,
                        tried =>
                            batch.Loss(Model, i, RowTables.Add(stable[i], tried, correction[i])),
                        periods
                    )
            ),
        ];
    }

    /// <summary>Reads a whole model of the start version. With a log link, scores count from the mean of the dataset, which has changed.</summary>
    private List<float[]> ReadModel(Func<string, SafetensorsTensor> find)
    {
        var arrays = Read(find);
        foreach (var (i, head) in Model.Heads.Index())
        {
            if (head.VariancePower is not null && _continuation.Start.Head(head.Name) is { } then)
                arrays[(2 * i) + 1][0] += then.TargetShift - head.TargetShift;
        }
        return arrays;
    }

    /// <summary>Reads arrays of the start version, arranged for this model's inputs and classes.</summary>
    private List<float[]> Read(Func<string, SafetensorsTensor> find)
    {
        var specs = ParameterNames.Of(Model);
        List<float[]> arrays = [.. specs.Select(spec => new float[spec.Elements])];
        _continuation.Weights.Apply(specs, arrays, name =>
        {
            var shape = find(_continuation.Start.StoredName(name)).Shape;
            return shape.Count == 2 && _continuation.Start.Embedded is { } embedded
                ? (shape, LinearStarts.Multiply(embedded, ValuesOf(name), ValuesOf))
                : (shape, ValuesOf(name));
        });
        return arrays;

        float[] ValuesOf(string name) =>
            find(_continuation.Start.StoredName(name)).AsSingles().ToArray();
    }

    private IEnumerable<SafetensorsTensor> ToArrays(string kind, IReadOnlyList<float[]> arrays) =>
        ParameterNames
            .Of(Model)
            .Zip(arrays, (spec, values) =>
                FloatBytes.TensorOf(kind + spec.Name, spec.Shape, values)
            );

    private LinearModel ToModel(
        IReadOnlyList<float[]> arrays,
        IReadOnlyList<string>? notes = null
    ) =>
        new(Model, arrays)
        {
            Optimizer = _optimizer ?? plan.Trainer.Optimizer,
            Notes = notes ?? [],
        };
}
