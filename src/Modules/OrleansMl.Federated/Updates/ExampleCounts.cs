using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Updates;

/// <summary>Adds up the devices' counts of examples by reason, such as <c>missing.COLUMN</c>.</summary>
internal static class ExampleCounts
{
    /// <summary>Adds up counts by reason. Returns null if there are none.</summary>
    public static IReadOnlyDictionary<string, long>? Sum(
        IEnumerable<KeyValuePair<string, long>> counts
    )
    {
        SortedDictionary<string, long> sums = new(StringComparer.Ordinal);
        foreach (var (reason, count) in counts.Where(each => each.Value > 0))
        {
            var name = ReportedNames.Choose(reason, sums);
            sums[name] = sums.GetValueOrDefault(name) + Math.Min(count, int.MaxValue);
        }

        return sums.Count > 0 ? sums.ToDictionary() : null;
    }

    /// <summary>Adds up the leaves' sums whose keys have a prefix.</summary>
    public static IReadOnlyDictionary<string, long>? Of(
        IReadOnlyList<LeafResult> leaves,
        string prefix
    ) =>
        Sum(
            leaves
                .SelectMany(leaf => leaf.Scalars)
                .Where(sum => sum.Key.StartsWith(prefix, StringComparison.Ordinal))
                .Select(sum => KeyValuePair.Create(sum.Key[prefix.Length..], (long)sum.Value))
        );

    /// <summary>Adds the updates' counts to a leaf's sums, under keys with a prefix.</summary>
    public static void AddTo(
        IDictionary<string, Int128> sums,
        string prefix,
        IEnumerable<IReadOnlyDictionary<string, long>?> updates
    )
    {
        var counts = updates.OfType<IReadOnlyDictionary<string, long>>().SelectMany(each => each);
        if (Sum(counts) is not { } totals)
            return;

        foreach (var (reason, count) in totals)
            sums[prefix + reason] = count;
    }
}
