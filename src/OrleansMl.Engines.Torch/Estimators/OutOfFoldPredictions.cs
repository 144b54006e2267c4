using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>The out-of-fold predictions collected so far for a table's rows.</summary>
internal sealed class OutOfFoldPredictions
{
    /// <summary>The split name under which the scores are reported.</summary>
    public const string Split = "cross_validation";

    /// <summary>Metrics that come out as 0 or 1 for a fold with one class, whatever the model's quality.</summary>
    private static readonly string[] NeedTwoClasses =
    [
        .. MetricNames.OfTwoClasses,
        MetricNames.MacroF1,
        MetricNames.MacroPrecision,
        MetricNames.MacroRecall,
    ];

    private readonly SplitTable _table;
    private readonly FoldPlan _folds;
    private readonly IReadOnlyList<OutputBaseline> _baselines;
    private readonly float[][] _values;
    private readonly bool[] _tunesThreshold;
    private IReadOnlyList<HeadPlan> _heads;

    public OutOfFoldPredictions(IReadOnlyList<HeadPlan> heads, SplitTable table, FoldPlan folds)
    {
        _heads = heads;
        _table = table;
        _folds = folds;
        _baselines = TargetBaselines.Of(heads, table);
        _tunesThreshold = [.. heads.Select(head => head.ThresholdGoal is not null)];
        _values = [.. heads.Select(head => new float[table.Rows * WidthOf(head)])];
        foreach (var values in _values)
            values.AsSpan().Fill(float.NaN);
    }

    /// <summary>Adds one fold's predictions.</summary>
    public void Add(int fold, IReadOnlyList<HeadPrediction> predictions)
    {
        var rows = _folds.HeldOut(fold);
        for (var i = 0; i < _heads.Count; i++)
        {
            var width = WidthOf(_heads[i]);
            for (var place = 0; place < rows.Length; place++)
                predictions[i]
                    .Values.AsSpan(place * width, width)
                    .CopyTo(_values[i].AsSpan(rows[place] * width));
        }
    }

    /// <summary>Scores one fold.</summary>
    public IReadOnlyDictionary<string, double> ScoresOf(int fold)
    {
        var metrics = new ModelMetrics(_heads);
        AddTo(fold, metrics);
        return metrics.Compute();
    }

    /// <summary>Tunes a model's decision thresholds on the predictions of the first folds, and scores with them from now on.</summary>
    public ModelPlan TuneThresholds(ModelPlan model, int folds)
    {
        var metrics = new ModelMetrics(_heads);
        for (var fold = 0; fold < folds; fold++)
            AddTo(fold, metrics);

        var tuned = ThresholdTuning.Tune(model, metrics, "pooled out-of-fold predictions");
        _heads = tuned.Heads;
        return tuned;
    }

    /// <summary>Returns the mean and standard deviation of the first folds' scores. The baseline is averaged in the same way.</summary>
    public Evaluation ToEvaluation(int folds, bool withIntervals)
    {
        var all = new ModelMetrics(_heads, _baselines);
        List<IReadOnlyDictionary<string, double>> each = [];
        List<IReadOnlyDictionary<string, double>> baselines = [];
        for (var fold = 0; fold < folds; fold++)
        {
            var metrics = new ModelMetrics(_heads, _baselines);
            AddTo(fold, all, metrics);
            each.Add(metrics.Compute());
            baselines.Add(metrics.ComputeBaseline());
        }

        var means = Summarize(each, values => values.Average());
        var spread = SpreadOf(each);
        var baseline = Summarize(baselines, values => values.Average());

        var pooled = all.ToEvaluation(Split);
        foreach (var (head, metric) in MetricsToPool(pooled, folds))
        {
            var mixed = each.Where((_, fold) => !HasOneClass(head, _folds.HeldOut(fold)));
            means[metric] = pooled.Metrics[metric];
            spread[metric] = StandardDeviation([.. mixed.Select(scores => scores[metric])]);
            if (pooled.Baseline.TryGetValue(metric, out var score))
                baseline[metric] = score;
        }

        var evaluation = pooled with { Metrics = means, Spread = spread, Baseline = baseline };
        if (!withIntervals)
            return evaluation;

        int[] rows = [.. Enumerable.Range(0, folds).SelectMany(_folds.HeldOut)];
        return all.WithIntervals(
            evaluation,
            SplitEvaluations.DependenceOf(_table, rows) with
            {
                FoldOverlap = (double)folds / Math.Max(1, _folds.Folds - 1),
            }
        );
    }

    /// <summary>Returns a note for each target column that has only one class in any of the first folds, or that has a tuned threshold.</summary>
    public IEnumerable<string> NotesOn(int folds) =>
        Enumerable
            .Range(0, _heads.Count)
            // Each tag is a head of its own, and tags are scored together.
            .Where(head => _heads[head].Tag is null)
            .Select(head => NoteOn(head, folds))
            .OfType<string>();

    /// <summary>Returns the predictions as arrays, with NaN for rows not yet predicted.</summary>
    public IEnumerable<SafetensorsTensor> ToArrays() =>
        _heads.Select(
            (head, i) =>
                SafetensorsTensor.Of(
                    $"answers.{head.Name}",
                    [_table.Rows, _values[i].Length / Math.Max(1, _table.Rows)],
                    _values[i]
                )
        );

    /// <summary>Returns the ground truth as arrays: a class, 0 or 1, or a number.</summary>
    public IEnumerable<SafetensorsTensor> TargetsToArrays() =>
        _heads
            .Take(_table.Targets.Count)
            .Select(
                (head, i) =>
                    SafetensorsTensor.Of(
                        $"truths.{head.Name}",
                        [_table.Rows],
                        [
                            .. Enumerable
                                .Range(0, _table.Rows)
                                .Select(row =>
                                    _table.Targets[i] switch
                                    {
                                        TargetColumn.Category category => category.Classes[row][0],
                                        TargetColumn.Binary binary => binary.Flags[row][0],
                                        var number => ((TargetColumn.Number)number).Values[row][0],
                                    }
                                ),
                        ]
                    )
            );

    /// <summary>Restores the output of <see cref="ToArrays"/>.</summary>
    public void Restore(SafetensorsFile file)
    {
        for (var i = 0; i < _heads.Count; i++)
            file.Get($"answers.{_heads[i].Name}").AsSingles().CopyTo(_values[i]);
    }

    /// <summary>Returns each metric's standard deviation over the folds.</summary>
    public static Dictionary<string, double> SpreadOf(
        List<IReadOnlyDictionary<string, double>> folds
    ) => Summarize(folds, StandardDeviation);

    private string? NoteOn(int head, int folds)
    {
        var count = CountOneClassFolds(head, folds);
        var name = _heads[head].Column;
        if (count == 0)
            return folds > 1 && _tunesThreshold[head]
                ? $"The cross-validation scores of '{name}' are means over the folds, so they can differ from the pooled precision and recall reported for its decision threshold."
                : null;

        return HasOneClass(head, Enumerable.Range(0, folds).SelectMany(_folds.HeldOut))
            ? $"The target '{name}' has the same class in all scored rows, so the cross-validation scores do not show whether the model can tell the classes apart. Score more folds, or add rows of the other classes."
            : $"In {count} of the {folds} scored folds, the target '{name}' has only one class. Precision, recall and F1 are therefore computed from all folds' predictions together, instead of being averaged over the folds.";
    }

    private IEnumerable<(int Head, string Metric)> MetricsToPool(Evaluation pooled, int folds) =>
        from head in Enumerable.Range(0, _heads.Count)
        where _heads[head].Tag is null && CountOneClassFolds(head, folds) > 0
        from name in NeedTwoClasses
        let metric = MetricNames.Prefix(_heads[head].Name, _heads.Count) + name
        where pooled.Metrics.ContainsKey(metric)
        select (head, metric);

    private static Dictionary<string, double> Summarize(
        List<IReadOnlyDictionary<string, double>> folds,
        Func<double[], double> statistic
    ) =>
        folds
            .SelectMany(scores => scores)
            .GroupBy(score => score.Key, score => score.Value)
            .ToDictionary(metric => metric.Key, metric => statistic([.. metric]));

    private static int WidthOf(HeadPlan head) =>
        head.Objective?.Width ?? Math.Max(1, head.Classes.Count);

    private static double StandardDeviation(double[] values)
    {
        if (values.Length < 2)
            return 0;

        var mean = values.Average();
        return Math.Sqrt(values.Sum(value => Math.Pow(value - mean, 2)) / (values.Length - 1));
    }

    private int CountOneClassFolds(int head, int folds) =>
        Enumerable.Range(0, folds).Count(fold => HasOneClass(head, _folds.HeldOut(fold)));

    private bool HasOneClass(int head, IEnumerable<int> rows) =>
        _table.Targets.ElementAtOrDefault(head) switch
        {
            TargetColumn.Category category => !rows.DistinctBy(row => category.Classes[row][0])
                .Skip(1)
                .Any(),
            TargetColumn.Binary binary => !rows.DistinctBy(row => binary.Flags[row][0])
                .Skip(1)
                .Any(),
            _ => false,
        };

    private void AddTo(int fold, params ModelMetrics[] metrics)
    {
        var rows = _folds.HeldOut(fold);
        PredictionScorer.Add(
            _heads,
            [.. _heads.Select((head, i) => GetPredictions(head, _values[i], rows))],
            _table.Take(rows),
            0,
            metrics
        );
    }

    private static HeadPrediction GetPredictions(HeadPlan head, float[] values, int[] rows)
    {
        var width = WidthOf(head);
        var taken = new float[rows.Length * width];
        for (var place = 0; place < rows.Length; place++)
            values.AsSpan(rows[place] * width, width).CopyTo(taken.AsSpan(place * width));
        return HeadPrediction.Of(head, taken);
    }
}
