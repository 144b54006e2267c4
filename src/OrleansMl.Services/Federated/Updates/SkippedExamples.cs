using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>Counts the examples that devices could not use, by reasons such as <c>missing.COLUMN</c>.</summary>
internal static class SkippedExamples
{
    /// <summary>Begins the keys of these counts, in an update's metadata and in a leaf's sums.</summary>
    public const string Prefix = "skipped.";

    /// <summary>Adds up counts by reason. Returns null if there are none.</summary>
    public static IReadOnlyDictionary<string, long>? Sum(
        IEnumerable<(string Reason, long Count)> counts
    )
    {
        SortedDictionary<string, long> sums = new(StringComparer.Ordinal);
        foreach (var (reason, count) in counts.Where(each => each.Count > 0))
        {
            var name = ReportedNames.Choose(reason, sums);
            sums[name] = sums.GetValueOrDefault(name) + Math.Min(count, int.MaxValue);
        }

        return sums.Count > 0 ? sums.ToDictionary() : null;
    }

    public static IReadOnlyDictionary<string, long>? Of(IEnumerable<UpdateEntry> updates) =>
        Sum(
            updates.SelectMany(update =>
                update.Facts.Skipped?.Select(each => (each.Key, each.Value)) ?? []
            )
        );

    public static IReadOnlyDictionary<string, long>? Of(IReadOnlyList<LeafResult> leaves) =>
        Sum(
            leaves
                .SelectMany(leaf => leaf.Scalars)
                .Where(sum => sum.Key.StartsWith(Prefix, StringComparison.Ordinal))
                .Select(sum => (sum.Key[Prefix.Length..], (long)sum.Value))
        );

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
