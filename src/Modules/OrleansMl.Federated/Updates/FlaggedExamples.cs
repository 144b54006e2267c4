using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Updates;

/// <summary>Counts the examples that devices used despite a value that was out of range, or an unknown category.</summary>
internal static class FlaggedExamples
{
    /// <summary>Begins the keys of these counts, in an update's metadata and in a leaf's sums.</summary>
    public const string Prefix = "flagged.";

    private const string Bounded = "bounded.";
    private const string Unknown = "unknown.";

    /// <summary>Every real table has a few rare categories, and a small cohort may meet several by chance.</summary>
    private const double MinUnknownFraction = 0.1;
    private const int MinUnknownExamples = 10;

    public static IReadOnlyDictionary<string, long>? Of(IReadOnlyList<LeafResult> leaves) =>
        ExampleCounts.Of(leaves, Prefix);

    /// <summary>Describes a training round's values that were out of range, or returns null if it had none.</summary>
    public static string? DescribeBounded(int round, IReadOnlyList<LeafResult> leaves)
    {
        var columns = ByColumn(leaves, Bounded)
            .Select(each => $"{each.Value:N0} in '{each.Key}'")
            .ToList();
        return columns.Count == 0
            ? null
            : $"In round {round}, devices bounded the influence of examples with extreme values: {string.Join(", ", columns)}. If there are many, check the app's units, or start from a version that was trained on such values.";
    }

    /// <summary>Names the columns in which many of a round's training examples have an unknown category.</summary>
    public static IEnumerable<string> FindUnknown(IReadOnlyList<LeafResult> leaves, long examples)
    {
        var threshold = Math.Max(MinUnknownExamples, MinUnknownFraction * examples);
        return ByColumn(leaves, Unknown)
            .Where(each => each.Value >= threshold && each.Value <= examples)
            .Select(each =>
                $"{100.0 * each.Value / examples:F0}% of the training examples ({each.Value:N0} of {examples:N0}) have a category in '{each.Key}' that the model does not know, so it cannot distinguish them. Start a job from a model that knows the new categories."
            );
    }

    private static List<KeyValuePair<string, long>> ByColumn(
        IReadOnlyList<LeafResult> leaves,
        string reason
    ) =>
        ExampleCounts.Of(leaves, Prefix + reason)?.OrderByDescending(each => each.Value).ToList()
        ?? [];
}
