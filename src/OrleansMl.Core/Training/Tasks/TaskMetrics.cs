using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>Collects one score per row, for metrics that depend on the scores' order. The baseline gives all rows the same score. Not thread-safe.</summary>
public abstract class TaskMetrics
{
    private readonly List<float> _scores = [];

    private protected TaskMetrics() { }

    /// <summary>The number of rows.</summary>
    public int Total => _scores.Count;

    /// <summary>The metric from which <see cref="Losses()"/> are derived.</summary>
    internal abstract MetricInfo Main { get; }

    private protected List<float> Targets { get; } = [];

    private protected List<double> Groups { get; } = [];

    /// <summary>Adds a row.</summary>
    /// <param name="group">A code of the row's group, if the task has groups.</param>
    public void Add(float score, float target, double group)
    {
        _scores.Add(score);
        Targets.Add(target);
        Groups.Add(group);
    }

    /// <summary>Computes the metrics that the rows define.</summary>
    internal Dictionary<string, double> Compute() => Compute([.. _scores]);

    /// <summary>Computes the baseline's metrics on the same rows.</summary>
    internal Dictionary<string, double> ComputeBaseline() => Compute(new float[Total]);

    /// <summary>Returns the metrics, the baseline's, and the confidence interval of the main metric.</summary>
    /// <param name="output">The output's name.</param>
    public Evaluation ToEvaluation(string split, string output)
    {
        var evaluation = new Evaluation
        {
            Split = split,
            Examples = Total,
            Metrics = Compute(),
            Baseline = ComputeBaseline(),
        };
        var losses = Losses();
        if (Variance.OfMean(losses) is not { } variance)
            return evaluation;

        double[] gains =
        [
            .. Losses(new float[Total]).Zip(losses, (constant, own) => constant - own),
        ];
        var score = evaluation.Metrics[Main.Name];
        return evaluation with
        {
            BeatsBaseline = new Dictionary<string, bool>
            {
                [output] = gains.Average() > Variance.OfMean(gains)?.Margin,
            },
            ConfidenceIntervals = new Dictionary<string, ConfidenceInterval>
            {
                [Main.Name] = new()
                {
                    Low = Math.Max(0, score - variance.Margin),
                    High = Math.Min(1, score + variance.Margin),
                },
            },
            IntervalMethod = IntervalMethod,
        };
    }

    /// <summary>Returns one loss per independent unit, such as a query. Their mean is 1 minus the <see cref="Main"/> metric.</summary>
    internal double[] Losses() => Losses([.. _scores]);

    /// <summary>See <see cref="Evaluation.IntervalMethod"/>.</summary>
    private protected abstract string IntervalMethod { get; }

    private protected abstract double[] Losses(float[] scores);

    private protected abstract Dictionary<string, double> Compute(float[] scores);
}
