using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>
/// The constant predictor that an output's scores are compared with: the majority class (with class frequencies as probabilities) or the mean
/// of the training rows.
/// </summary>
public sealed record OutputBaseline
{
    private OutputBaseline() { }

    /// <summary>Category and binary: training rows by class index.</summary>
    public IReadOnlyList<long> ClassRows { get; private init; } = [];

    /// <summary>Number: the training rows' mean, or the quantile that is predicted, in the target's own unit.</summary>
    public double Mean { get; private init; }

    /// <summary>For a target with several values per row, <see cref="Mean"/> for each position; otherwise empty.</summary>
    public IReadOnlyList<double> Means { get; private init; } = [];

    /// <summary>The majority class (the first on ties).</summary>
    public int MostFrequent { get; private init; }

    /// <summary>Creates the baseline of a categorical or binary output.</summary>
    /// <param name="classRows">Training rows by class index; binary: false, true.</param>
    public static OutputBaseline OfClasses(IReadOnlyList<long> classRows)
    {
        ArgumentNullException.ThrowIfNull(classRows);
        var most = 0;
        for (var c = 1; c < classRows.Count; c++)
        {
            if (classRows[c] > classRows[most])
                most = c;
        }
        return new OutputBaseline { ClassRows = classRows, MostFrequent = most };
    }

    /// <summary>Creates the baseline of a numeric output.</summary>
    public static OutputBaseline OfMean(double mean) => new() { Mean = mean };

    /// <summary>Creates the baseline of a numeric output from its constant for each position.</summary>
    public static OutputBaseline OfMeans(IReadOnlyList<double> means) =>
        means is [var only] ? OfMean(only) : new() { Mean = means.Average(), Means = means };

    /// <summary>The baseline that was stored with a version; null when the summary has none.</summary>
    public static OutputBaseline? Of(OutputSummary? summary) =>
        summary switch
        {
            { BaselineValues: { } values } => OfMeans(values),
            { BaselineValue: { } value } => OfMean(value),
            { TrainingCounts.Count: > 0 } => OfClasses(summary.TrainingCounts),
            _ => null,
        };

    /// <summary>Returns the fraction of training rows in a class.</summary>
    public double ShareOf(int index)
    {
        var rows = ClassRows.Sum();
        return rows == 0 ? 0 : (double)ClassRows[index] / rows;
    }
}
