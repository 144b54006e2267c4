using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Training.Metrics.Intervals;

/// <summary>
/// Computes 95% confidence intervals for metrics of one set of rows. The sampling variance is the infinitesimal jackknife over rows or whole
/// groups: the value that a cluster bootstrap approximates, in one pass and without random numbers.
/// </summary>
public sealed class MetricIntervals
{
    private readonly RowDependence _dependence;
    private readonly List<int[]> _periods;

    /// <summary>Prepares the intervals of rows that depend on each other in the given ways.</summary>
    public MetricIntervals(RowDependence dependence)
    {
        ArgumentNullException.ThrowIfNull(dependence);
        _dependence = dependence;
        _periods = dependence.Times is { } times ? TimeBlocks.Of(times) : [];
    }

    /// <summary>States the dependence that the intervals allow for. It completes the sentence "The intervals …".</summary>
    public string Method
    {
        get
        {
            var parts = new List<string>();
            if (_dependence.Groups is { } groups)
                parts.Add(
                    $"correlation within {groups.Where(double.IsFinite).Distinct().Count():N0} groups"
                );
            if (_periods.Count > 1)
                parts.Add($"variation between {_periods.Count} time periods");
            if (_dependence.FoldOverlap > 0)
                parts.Add("the overlap of folds");
            return parts.Count == 0
                ? "assume independent rows"
                : $"allow for {string.Join(" and ", parts)}";
        }
    }

    /// <summary>Combines the <see cref="Method"/> of several splits, and names the splits if their methods differ. Null without intervals.</summary>
    public static string? MethodOf(IEnumerable<Evaluation> evaluations)
    {
        var methods = evaluations
            .Where(evaluation => evaluation.IntervalMethod is not null)
            .GroupBy(evaluation => evaluation.IntervalMethod, evaluation => evaluation.Split)
            .ToList();
        return methods.Count <= 1
            ? methods.FirstOrDefault()?.Key
            : string.Join(
                ", and ",
                methods.Select(splits => $"{splits.Key} ({string.Join(", ", splits.ToList())})")
            );
    }

    /// <summary>Computes the intervals of one output, by metric name.</summary>
    /// <param name="rows">The output's rows, in the order of the dependence's keys.</param>
    /// <param name="reported">The reported value of a metric, which its interval surrounds; null when the metric is not reported.</param>
    internal Dictionary<string, ConfidenceInterval> Of(
        IPredictedRows rows,
        Func<string, double?> reported
    )
    {
        var intervals = new Dictionary<string, ConfidenceInterval>();
        if (rows.Count < 2)
            return intervals;

        var periods = _periods
            .SelectMany(period => Estimate(rows, period))
            .ToLookup(estimate => estimate.Name);
        foreach (var whole in Estimate(rows, [.. Enumerable.Range(0, rows.Count)]))
        {
            if (whole.Variance is not { } sampling || reported(whole.Name) is not { } value)
                continue;

            // Folds share training rows, so their errors do not average out (Nadeau and Bengio 2003).
            var variance = sampling.Times(1 + _dependence.FoldOverlap);
            if (_periods.Count > 1)
                variance = WithLaterPeriod(variance, sampling, [.. periods[whole.Name]]);

            var interval = Bounds(whole, value, variance);
            if (double.IsFinite(interval.Low) && double.IsFinite(interval.High))
                intervals[whole.Name] = interval;
        }
        return intervals;
    }

    /// <summary>
    /// Widens a variance so that the interval covers the score of a later period of the same length. That period has sampling noise of its own.
    /// Its true score also differs as much as the evaluated periods do beyond their noise, which does not average out because drift persists.
    /// This is the prediction interval of a random-effects meta-analysis.
    /// </summary>
    private static Variance WithLaterPeriod(
        Variance variance,
        Variance sampling,
        List<MetricEstimate> periods
    )
    {
        variance = variance with { Value = variance.Value + sampling.Value };
        if (periods.Count < 2)
            return variance;

        var mean = periods.Average(period => period.Size);
        var spread = periods.Sum(period => Math.Pow(period.Size - mean, 2)) / (periods.Count - 1);
        var noise = periods.Average(period => period.AbsoluteVariance);
        var between = Math.Max(0, spread - noise) * (1 + (1.0 / periods.Count));
        if (periods[0].Cases is null && mean > 0)
            between /= mean * mean;
        return variance.Plus(new Variance(between, periods.Count - 1));
    }

    private static ConfidenceInterval Bounds(
        MetricEstimate estimate,
        double value,
        Variance variance
    )
    {
        if (estimate.Cases is { } cases)
            return Wilson(value, variance, cases);

        // Errors are positive and skewed, so the interval is symmetric in their logarithm.
        var factor = Math.Exp(variance.Margin);
        return estimate.Name == MetricNames.R2
            ? new() { Low = 1 - ((1 - value) * factor), High = 1 - ((1 - value) / factor) }
            : new() { Low = value / factor, High = value * factor };
    }

    /// <summary>The interval of Wilson (1927) at the number of independent rows that would have this variance.</summary>
    internal static ConfidenceInterval Wilson(double value, Variance variance, double cases)
    {
        // One more case of each outcome: a perfect score has no variance, but is not certain.
        var smoothed = ((value * cases) + 1) / (cases + 2);
        var rows = smoothed * (1 - smoothed) / (variance.Value + Math.Pow(cases + 2, -2));
        return WilsonInterval.Of(value, rows, variance.Critical);
    }

    /// <summary>A few clusters that dominate an error make its variance uncertain; their kurtosis gives the degrees of freedom that are left.</summary>
    private static double DegreesOfHeavyTails(double[] clusters)
    {
        var squares = clusters.Sum(sum => sum * sum);
        var concentration = clusters.Sum(sum => Math.Pow(sum * sum / squares, 2));
        var degrees = 2 / (concentration - (1.0 / clusters.Length));
        return degrees > 0 ? Math.Min(degrees, clusters.Length - 1) : clusters.Length - 1;
    }

    private IEnumerable<MetricEstimate> Estimate(IPredictedRows all, int[] rows)
    {
        foreach (var metric in all.Linearize(rows))
        {
            var clusters = _dependence.SumByGroup(metric.Influence, rows);
            var variance = Variance.OfClusters(clusters);
            var size = metric.Name == MetricNames.R2 ? 1 - metric.Value : metric.Value;
            if (metric.Cases is null && variance is { } absolute)
                variance = new Variance(
                    size > 0 ? absolute.Value / (size * size) : 0,
                    DegreesOfHeavyTails(clusters)
                );
            yield return new MetricEstimate(metric.Name, size, variance, metric.Cases);
        }
    }

    /// <summary>A metric of some rows with its sampling variance.</summary>
    /// <param name="Name">The metric.</param>
    /// <param name="Size">The value; for R², the unexplained fraction 1 − R².</param>
    /// <param name="Variance">The variance of a fraction, or the relative variance of an error. Null: the rows are a single cluster.</param>
    /// <param name="Cases">See <see cref="LinearizedMetric.Cases"/>.</param>
    private sealed record MetricEstimate(
        string Name,
        double Size,
        Variance? Variance,
        double? Cases
    )
    {
        public double AbsoluteVariance =>
            (Variance?.Value ?? 0) * (Cases is null ? Size * Size : 1);
    }
}
