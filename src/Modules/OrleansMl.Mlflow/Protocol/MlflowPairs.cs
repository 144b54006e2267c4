using System.Collections.Immutable;
using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;

namespace OrleansMl.Mlflow.Protocol;

/// <summary>The tags and parameters of logged models, registered models and versions.</summary>
internal static class MlflowPairs
{
    private const int MaxValueLength = 100_000;
    private const int MaxTotalLength = 1_000_000;

    /// <summary>Sets pairs after validating them.</summary>
    public static ImmutableDictionary<string, string> With(
        this ImmutableDictionary<string, string> existing,
        IReadOnlyList<KeyValuePair<string, string>> pairs,
        string field = "tags"
    )
    {
        TrackingRules.CheckPairs(pairs, MaxValueLength, field);
        var merged = existing.SetItems(pairs);
        return
            merged.Sum(pair => pair.Key.Length + pair.Value.Length)
                is > MaxTotalLength
                    and var total
            ? throw new InvalidInputException(
                $"A model's {field} can have at most {MaxTotalLength:N0} characters in all, got {total:N0}. Log long text as an artifact."
            )
            : merged;
    }

    public static KeyValuePair<string, string>[] Sorted(
        this ImmutableDictionary<string, string> pairs
    ) => [.. pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal)];
}
