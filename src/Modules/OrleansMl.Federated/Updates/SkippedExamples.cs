using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Updates;

/// <summary>Counts the examples that devices could not use, by reasons such as <c>missing.COLUMN</c>.</summary>
internal static class SkippedExamples
{
    /// <summary>Begins the keys of these counts, in an update's metadata and in a leaf's sums.</summary>
    public const string Prefix = "skipped.";

    public static IReadOnlyDictionary<string, long>? Of(IReadOnlyList<LeafResult> leaves) =>
        ExampleCounts.Of(leaves, Prefix);

    /// <param name="kind">The word that describes the round's examples.</param>
    public static IEnumerable<string> FindNotes(IReadOnlyList<LeafResult> leaves, string kind)
    {
        if (Of(leaves) is not { } skipped)
            return [];

        var reasons = skipped
            .OrderByDescending(each => each.Value)
            .Select(each => $"{each.Value:N0} {Describe(each.Key)}");
        return [$"Devices skipped {kind} examples: {string.Join(", ", reasons)}."];
    }

    private static string Describe(string key) =>
        key.Split('.', 2) switch
        {
            ["missing", var column] => $"without a value in '{column}'",
            ["invalid", var column] => $"with an invalid value in '{column}'",
            ["invalid"] => "that could not be read",
            _ => "for other reasons",
        };
}
