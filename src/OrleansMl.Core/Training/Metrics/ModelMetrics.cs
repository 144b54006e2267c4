using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Tasks.Classification;
using static System.FormattableString;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Scores a model on one split, with one accumulator per head, and names the metrics. Not thread-safe.</summary>
public sealed class ModelMetrics
{
    private readonly IReadOnlyList<HeadPlan> _heads;
    private readonly IReadOnlyList<OutputBaseline> _baselines;
    private readonly object[] _metrics;
    private readonly SortedDictionary<int, (double Sum, double Weight)> _losses = [];
    private readonly Dictionary<double, string> _units = [];

    /// <param name="heads">One or more.</param>
    /// <param name="baselines">The optional baseline for each head.</param>
    public ModelMetrics(
        IReadOnlyList<HeadPlan> heads,
        IReadOnlyList<OutputBaseline>? baselines = null
    )
    {
        ArgumentNullException.ThrowIfNull(heads);
        _heads = heads;
        _baselines = baselines ?? [];
        _metrics =
        [
            .. heads.Select(
                (h, i) =>
                    h.Type switch
                    {
                        _ when h.Task is { } task => new UnitScores(
                            TaskEvaluator.Of(task.Describe(h, []))
                        ),
                        FeatureType.Category => (object)
                            new CategoryMetrics(h.Classes.Count, h.IsOrdered)
                            {
                                Positive = h.PositiveClass ?? 1,
                            },
                        FeatureType.Binary => new BinaryMetrics(),
                        FeatureType.Number => new NumberMetrics(
                            _baselines.ElementAtOrDefault(i),
                            h.Share,
                            h.TargetWidth()
                        )
                        {
                            VariancePower = h.VariancePower,
                        },
                        FeatureType.Representation => new MatchMetrics(),
                        _ when h.Objective is { } objective => new ObjectiveRows(objective),
                        _ => throw new ArgumentException(
                            $"the output '{h.Name}' has the type {h.Type}, for which no metrics are defined.",
                            nameof(heads)
                        ),
                    }
            ),
        ];
        UseThresholds(heads);
    }

    public long Examples =>
        _metrics[0] switch
        {
            ClassMetrics classes => classes.Confusion.Total,
            MatchMetrics match => match.Total,
            ObjectiveRows objective => objective.Total,
            UnitScores task => task.Rows.Count,
            var number => ((NumberMetrics)number).Total,
        };

    /// <summary>The accumulator of a category head.</summary>
    public CategoryMetrics Category(int head) => (CategoryMetrics)_metrics[head];

    /// <summary>The accumulator of a binary head.</summary>
    public BinaryMetrics Binary(int head) => (BinaryMetrics)_metrics[head];

    /// <summary>The accumulator of a number head.</summary>
    public NumberMetrics Number(int head) => (NumberMetrics)_metrics[head];

    /// <summary>The accumulator of a representation.</summary>
    public MatchMetrics Match(int head) => (MatchMetrics)_metrics[head];

    /// <summary>The accumulator of a model's objective, which is its only head.</summary>
    public ObjectiveRows Objective() => (ObjectiveRows)_metrics[0];

    /// <summary>Adds a row of a task on tables, which is the model's only head.</summary>
    /// <param name="group">A code of the row's group, if the task has groups.</param>
    public void AddScore(float score, float target, double group)
    {
        if (!_units.TryGetValue(group, out var unit))
        {
            unit = Invariant($"{group}");
            _units[group] = unit;
        }

        var scores = (UnitScores)_metrics[0];
        if (
            scores.Evaluator.Score(new() { Number = score, Unit = unit }, new(null, target)) is
            { } row
        )
            scores.Add(row);
    }

    /// <summary>Applies the decision thresholds of the same heads after tuning, also to the rows that were already added.</summary>
    public void UseThresholds(IReadOnlyList<HeadPlan> heads)
    {
        foreach (var (i, head) in heads.Index())
        {
            if (head.Threshold is { } threshold)
                Classes(i).SetThreshold(threshold.Value);
        }
    }

    /// <summary>The accumulator of a category or binary head.</summary>
    internal ClassMetrics Classes(int head) => (ClassMetrics)_metrics[head];

    /// <summary>Adds the mean loss of some rows.</summary>
    /// <param name="meanLoss">The weighted mean over the rows.</param>
    /// <param name="weight">The number of rows, or the sum of their class weights.</param>
    /// <param name="head">Each head's loss is averaged separately, and the averages are added up.</param>
    public void AddLoss(double meanLoss, double weight, int head = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(weight);
        var total = _losses.GetValueOrDefault(head);
        _losses[head] = (total.Sum + (meanLoss * weight), total.Weight + weight);
    }

    /// <summary>Every metric by its full name, the loss included if any was added.</summary>
    public IReadOnlyDictionary<string, double> Compute()
    {
        if (_metrics[0] is ObjectiveRows objective)
            return objective.ToScores().Compute();
        if (_metrics[0] is UnitScores task)
            return task.Compute();

        var all = new Dictionary<string, double>();
        if (_losses.Count > 0)
            all[MetricNames.Loss] = _losses.Values.Sum(loss =>
                loss.Weight > 0 ? loss.Sum / loss.Weight : 0
            );
        return Named(
            all,
            i => _metrics[i] is OutputMetrics output ? output.Compute() : Match(i).Compute(),
            i => (_metrics[i] as BinaryMetrics)?.Confusion
        );
    }

    /// <summary>The baseline's metrics on the same rows. Empty without baselines.</summary>
    public IReadOnlyDictionary<string, double> ComputeBaseline() =>
        _metrics[0] is UnitScores task ? task.ToBaseline().Compute()
        : _baselines.Count == 0 ? []
        : Named(
            [],
            i =>
                _metrics[i] is ClassMetrics classes
                    ? classes.Compute(_baselines[i])
                    : Number(i).ComputeBaseline(),
            i =>
                (_metrics[i] as BinaryMetrics)?.Confusion.ForConstantPrediction(
                    _baselines[i].MostFrequent
                )
        );

    /// <summary>Computes the metrics of constants that are fitted to these rows, for a model whose training rows are unknown.</summary>
    public IReadOnlyDictionary<string, double> ComputeConstant()
    {
        if (!_metrics.All(output => output is ClassMetrics or NumberMetrics))
            return ComputeBaseline();

        return Named(
            [],
            i =>
                _metrics[i] is ClassMetrics classes
                    ? classes.Compute(Fit(classes.Confusion))
                    : Number(i).ComputeConstant(),
            i =>
                _metrics[i] is BinaryMetrics { Confusion: var confusion }
                    ? confusion.ForConstantPrediction(Fit(confusion).MostFrequent)
                    : null
        );

        static OutputBaseline Fit(ConfusionMatrix confusion) =>
            OutputBaseline.OfClasses([
                .. Enumerable.Range(0, confusion.Classes).Select(confusion.Actual),
            ]);
    }

    private Dictionary<string, double> Named(
        Dictionary<string, double> all,
        Func<int, IReadOnlyDictionary<string, double>> metricsOf,
        Func<int, ConfusionMatrix?> confusionOf
    )
    {
        for (var i = 0; i < _heads.Count; i++)
        {
            var prefix = MetricNames.Prefix(_heads[i].Name, _heads.Count);
            foreach (var (name, value) in metricsOf(i))
                all[prefix + name] = value;
        }
        var outputs = _heads
            .Select(
                (head, i) =>
                    (Name: head.Tag?.Output ?? head.Name, head.Tag, Confusion: confusionOf(i))
            )
            .GroupBy(head => head.Name)
            .ToList();
        foreach (var tags in outputs.Where(output => output.Any(head => head.Tag is not null)))
        {
            foreach (
                var (name, value) in new TagEvaluator().Compute(
                    tags.Select(head => head.Confusion!)
                )
            )
                all[MetricNames.Prefix(tags.Key, outputs.Count) + name] = value;
        }
        return all;
    }

    /// <summary>The scores as a record, without confidence intervals. The confusion matrix is the first category or binary head's.</summary>
    public Evaluation ToEvaluation(string split)
    {
        if (_metrics[0] is UnitScores task)
            return task.ToEvaluation(split, _heads[0].Name);

        var metrics = Compute();
        var first = Array.FindIndex(_metrics, output => output is ClassMetrics);
        var withBaseline = Enumerable.Range(0, _baselines.Count == 0 ? 0 : _heads.Count).ToList();
        return new Evaluation
        {
            Split = split,
            Examples = Examples,
            Metrics = metrics,
            Labels = first < 0 ? [] : _heads[first].Labels(),
            ConfusionMatrix = first < 0 ? [] : Classes(first).Confusion.ToRows(),
            Baseline = ComputeBaseline(),
            BeatsBaseline = withBaseline.ToDictionary(
                i => _heads[i].Name,
                i => IsBetterThanBaseline(i, metrics)
            ),
            Outputs = withBaseline
                .Where(i => _heads[i].Tag is null)
                .ToDictionary(i => _heads[i].Name, Summarize),
        };
    }

    /// <summary>Adds 95% confidence intervals to an evaluation of these rows. Single tags and vectors get none.</summary>
    /// <param name="evaluation">The reported metrics.</param>
    /// <param name="dependence">How the rows depend on each other, in the order in which they were added.</param>
    public Evaluation WithIntervals(Evaluation evaluation, RowDependence dependence)
    {
        ArgumentNullException.ThrowIfNull(evaluation);
        // A task's evaluation has its intervals already.
        if (_metrics[0] is UnitScores)
            return evaluation;

        var estimator = new MetricIntervals(dependence);
        var intervals = Enumerable
            .Range(0, _heads.Count)
            .Where(i => _heads[i] is { Tag: null, Shape.Count: 0 } && _metrics[i] is OutputMetrics)
            .SelectMany(i =>
                ((OutputMetrics)_metrics[i]).ComputeIntervals(
                    estimator,
                    evaluation.Metrics,
                    MetricNames.Prefix(_heads[i].Name, _heads.Count)
                )
            )
            .DistinctBy(interval => interval.Key)
            .ToDictionary();
        return evaluation with
        {
            ConfidenceIntervals = intervals,
            IntervalMethod = intervals.Count > 0 ? estimator.Method : null,
        };
    }

    private bool IsBetterThanBaseline(int head, IReadOnlyDictionary<string, double> metrics)
    {
        if (_metrics[head] is not ClassMetrics { Confusion: var confusion } classes)
            return Number(head).IsBetterThanBaseline;

        var prefix = MetricNames.Prefix(_heads[head].Name, _heads.Count);
        double? rocAuc = metrics.TryGetValue(prefix + MetricNames.RocAuc, out var area)
            ? area
            : null;
        return BaselineInterval
            .Compare(
                confusion,
                _baselines[head],
                rocAuc,
                _heads[head],
                classes.Threshold is not null
            )
            .IsBetter;
    }

    private OutputSummary Summarize(int head)
    {
        if (_metrics[head] is not ClassMetrics classes)
        {
            // Training sees large targets relative to an offset; the summary is in the served unit.
            var offset = _heads[head].TargetOffset ?? 0;
            var predictions = Number(head).Predictions;
            return new OutputSummary
            {
                BaselineValue = _baselines[head].Mean + offset,
                Quantile = _heads[head].Share,
                BaselineValues = _baselines[head].Means is [_, ..] means ? means : null,
                PredictedMean = predictions.Mean + offset,
                PredictedQuantiles =
                [
                    .. predictions
                        .Quantiles()
                        .Select(point => point with { Value = point.Value + offset }),
                ],
            };
        }

        var labels = _heads[head].Labels();
        return new OutputSummary
        {
            Classes = labels,
            TrainingCounts = _baselines[head].ClassRows,
            PositiveClass = labels.Count == 2 ? labels[classes.Positive] : null,
            PredictedCounts =
            [
                .. Enumerable.Range(0, labels.Count).Select(classes.Confusion.Predicted),
            ],
        };
    }
}
