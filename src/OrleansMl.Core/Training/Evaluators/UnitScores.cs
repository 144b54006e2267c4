using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>Collects scored rows in any order, and evaluates them by their independent units. Not thread-safe.</summary>
public sealed class UnitScores(TaskEvaluator evaluator)
{
    private readonly List<ScoredRow> _rows = [];
    private MetricSums? _sums;

    /// <summary>Starts with some rows.</summary>
    public UnitScores(TaskEvaluator evaluator, IEnumerable<ScoredRow> rows)
        : this(evaluator) => _rows.AddRange(rows);

    public TaskEvaluator Evaluator => evaluator;

    /// <summary>The rows, in the order in which they were added.</summary>
    public IReadOnlyList<ScoredRow> Rows => _rows;

    /// <summary>The statistics of all rows.</summary>
    public MetricSums Sums => _sums ??= SumUnits();

    public void Add(ScoredRow row)
    {
        _rows.Add(row);
        _sums = null;
    }

    /// <summary>Computes the metrics that the rows define.</summary>
    [SuppressMessage(
        "Design",
        "MA0016",
        Justification = "The caller owns the result, and may add metrics."
    )]
    public Dictionary<string, double> Compute() => evaluator.Compute(Sums);

    /// <summary>Returns the same rows with a constant score; empty if the task has another baseline.</summary>
    public UnitScores ToBaseline() =>
        new(evaluator, _rows.Select(evaluator.ToBaseline).OfType<ScoredRow>());

    /// <summary>Returns the positions of each unit's rows, in the order of the units' first rows.</summary>
    public IEnumerable<int[]> Units() => evaluator.Divide(_rows);

    /// <summary>
    /// Returns one loss for each of the <see cref="Units"/>, or NaN where a unit does not count. Their mean is the metric, or 1 minus the metric
    /// if higher is better, and their spread gives its sampling noise.
    /// </summary>
    /// <param name="metric">A deciding metric that the rows define.</param>
    public double[] Losses(MetricInfo metric)
    {
        var (loss, influences) = Linearize(metric);
        var counted = influences.Count(double.IsFinite);
        return Array.ConvertAll(influences, influence => loss + (counted * influence));
    }

    /// <summary>Like <see cref="Losses"/>, for the other version's loss minus this one's.</summary>
    /// <param name="other">The same rows, in the same order and units.</param>
    public double[] GainsOver(UnitScores other, MetricInfo metric)
    {
        ArgumentNullException.ThrowIfNull(other);
        var own = Linearize(metric);
        var reference = other.Linearize(metric);
        double[] influences = [.. reference.Influences.Zip(own.Influences, Subtract)];
        var counted = influences.Count(double.IsFinite);
        return Array.ConvertAll(influences, influence =>
            reference.Loss - own.Loss + (counted * influence)
        );

        // A unit can count for one version alone, such as a text in which only that version finds an entity.
        static double Subtract(double left, double right) =>
            double.IsNaN(left) ? -right
            : double.IsNaN(right) ? left
            : left - right;
    }

    /// <summary>Returns the metrics, the baseline's, and the confidence interval of the primary metric.</summary>
    /// <param name="output">The output's name.</param>
    /// <param name="baseline">The baseline's scores of the same rows; by default <see cref="ToBaseline"/>.</param>
    public Evaluation ToEvaluation(string split, string output, UnitScores? baseline = null)
    {
        baseline ??= ToBaseline();
        var evaluation = new Evaluation
        {
            Split = split,
            Examples = _rows.Count,
            Metrics = Compute(),
            Baseline = baseline.Compute(),
        };
        var metric = evaluator.Primary;
        if (
            !evaluation.Metrics.TryGetValue(metric.Name, out var score)
            || Variance.OfMean(Array.FindAll(Losses(metric), double.IsFinite))
                is not { Margin: var margin }
        )
            return evaluation;

        Dictionary<string, bool> beatsBaseline = [];
        if (evaluation.Baseline.ContainsKey(metric.Name))
        {
            var gains = Array.FindAll(GainsOver(baseline, metric), double.IsFinite);
            beatsBaseline[output] = gains.Average() > Variance.OfMean(gains)?.Margin;
        }

        return evaluation with
        {
            BeatsBaseline = beatsBaseline,
            ConfidenceIntervals = new Dictionary<string, ConfidenceInterval>
            {
                [metric.Name] = new()
                {
                    Low = Math.Max(metric.Min, score - margin),
                    High = Math.Min(metric.Max, score + margin),
                },
            },
            IntervalMethod = evaluator.IntervalMethod,
        };
    }

    private MetricSums SumUnits()
    {
        var sums = new MetricSums();
        foreach (var unit in Units())
            AddUnit(sums, unit);
        return sums;
    }

    private void AddUnit(MetricSums sums, int[] unit) =>
        evaluator.Add(sums, Array.ConvertAll(unit, row => _rows[row]));

    private (double Loss, double[] Influences) Linearize(MetricInfo metric)
    {
        var value = evaluator.Estimate(Sums, metric.Name)!.Value.Value;
        var influenceOf = evaluator.Linearize(Sums, metric.Name);
        List<double> influences = [];
        foreach (var unit in Units())
        {
            var sums = new MetricSums();
            AddUnit(sums, unit);
            influences.Add(metric.IsLowerBetter ? influenceOf(sums) : -influenceOf(sums));
        }

        return (metric.IsLowerBetter ? value : 1 - value, [.. influences]);
    }
}
