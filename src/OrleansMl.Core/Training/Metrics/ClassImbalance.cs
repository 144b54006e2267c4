namespace OrleansMl.Core.Training.Metrics;

/// <summary>Decides whether classes are imbalanced, by the ratio of the most frequent class to the rarest one.</summary>
public static class ClassImbalance
{
    /// <summary>From this ratio on, a model that ranks well may still never predict the rarer class.</summary>
    private const double MisleadingRatio = 2;

    /// <summary>From this ratio on, the imbalance is worth a note.</summary>
    private const double ReportedRatio = 3;

    /// <summary>Returns whether accuracy is a poor test for classes with these row counts.</summary>
    public static bool MisleadsAccuracy(IReadOnlyList<long> counts) =>
        Ratio(counts) >= MisleadingRatio;

    /// <summary>Returns whether classes with these row counts are reported as imbalanced.</summary>
    public static bool IsMarked(IReadOnlyList<long> counts) => Ratio(counts) >= ReportedRatio;

    /// <summary>Describes the imbalance of an output in a sentence. Returns null when there is little.</summary>
    /// <param name="output">The output's name.</param>
    /// <param name="counts">The rows of each class.</param>
    /// <param name="kind">Which rows these are, such as <c>training</c>.</param>
    public static string? Describe(
        string output,
        IReadOnlyList<string> classes,
        IReadOnlyList<long> counts,
        string kind
    )
    {
        if (!IsMarked(counts))
            return null;

        var (rarest, rows) = classes
            .Zip(counts)
            .Where(pair => pair.Second > 0)
            .MinBy(pair => pair.Second);
        return $"The classes of '{output}' are imbalanced: '{rarest}' is {100.0 * rows / counts.Sum():0.##}% of the {kind} rows ({rows:N0} of {counts.Sum():N0}). Evaluate the model with log_loss, roc_auc and pr_auc rather than accuracy.";
    }

    private static double Ratio(IReadOnlyList<long> counts) =>
        counts.Any(count => count > 0)
            ? (double)counts.Max() / counts.Where(count => count > 0).Min()
            : 1;
}
