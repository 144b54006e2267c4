using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>
/// The statistics from which a <see cref="TaskEvaluator"/> computes its metrics. Merging the sums of any split of the units gives those of
/// one pass. They are stored as JSON, so the names of the ratios must not change. Not thread-safe.
/// </summary>
[SuppressMessage(
    "Design",
    "MA0016",
    Justification = "Entries are updated by reference, which only Dictionary allows."
)]
public sealed class MetricSums
{
    private const int HistogramDigits = 3;

    /// <summary>The number of rows.</summary>
    public long Rows { get; set; }

    /// <summary>The ratios, most of them under their metric's name.</summary>
    public Dictionary<string, RatioSums> Ratios { get; init; } = [];

    /// <summary>The rows by their score, for ROC AUC and PR AUC.</summary>
    public Dictionary<float, ScoreCounts> Scores { get; init; } = [];

    /// <summary>A ratio's sums; empty if no unit added to it.</summary>
    public RatioSums this[string name] => Ratios.GetValueOrDefault(name);

    /// <summary>Adds one unit to a ratio.</summary>
    public void Add(string name, double numerator, double denominator = 1)
    {
        if (numerator != 0 || denominator != 0)
            Add(name, new RatioSums(1, numerator, denominator));
    }

    /// <summary>Adds the sums of other units.</summary>
    public void Add(MetricSums other)
    {
        ArgumentNullException.ThrowIfNull(other);
        Rows += other.Rows;
        foreach (var (name, ratio) in other.Ratios)
            Add(name, ratio);
        foreach (var (score, counts) in other.Scores)
            Add(score, counts);
    }

    /// <summary>Returns a copy whose scores are rounded to 0.001, so that its size does not grow with the rows.</summary>
    public MetricSums ToHistogram()
    {
        var rounded = new MetricSums { Rows = Rows, Ratios = new(Ratios) };
        foreach (var (score, counts) in Scores)
            rounded.Add(MathF.Round(score, HistogramDigits), counts);
        return rounded;
    }

    /// <summary>Adds a row's score from 0 to 1.</summary>
    internal void AddScore(double score, bool isPositive) =>
        Add((float)score, isPositive ? new ScoreCounts(1, 0) : new ScoreCounts(0, 1));

    /// <summary>Adds one unit to a mean, unless its value is NaN.</summary>
    internal void AddDefined(string name, double value)
    {
        if (!double.IsNaN(value))
            Add(name, value);
    }

    private void Add(string name, RatioSums ratio)
    {
        ref var own = ref CollectionsMarshal.GetValueRefOrAddDefault(Ratios, name, out _);
        own = own.Merge(ratio);
    }

    private void Add(float score, ScoreCounts counts)
    {
        ref var own = ref CollectionsMarshal.GetValueRefOrAddDefault(Scores, score, out _);
        own = new(own.Positives + counts.Positives, own.Negatives + counts.Negatives);
    }
}
