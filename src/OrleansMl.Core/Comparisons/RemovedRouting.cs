using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Comparisons;

/// <summary>Describes the traffic split or bandit that a promotion's canary replaces, because a policy can have only one of the three.</summary>
internal static class RemovedRouting
{
    private const string MessagePrefix = "The canary removed the serving policy's ";

    /// <summary>Returns the sentence; null if the canary replaces nothing.</summary>
    /// <param name="policy">The model's current policy.</param>
    /// <param name="checkpoint">The result of an earlier attempt, which may have changed the policy already.</param>
    public static string? Describe(TrafficPolicy? policy, PromotedVersion? checkpoint)
    {
        if (policy is { Split.Count: > 0 } or { Bandit: not null })
            return $"{MessagePrefix}'{(policy.Bandit is null ? "split" : "bandit")}' setting, which is not restored automatically";

        var reason = checkpoint?.Reason ?? "";
        var start = reason.IndexOf(MessagePrefix, StringComparison.Ordinal);
        return start < 0 ? null : reason[start..];
    }

    /// <summary>Adds the sentence to a promotion's reason, unless it is there already.</summary>
    public static PromotedVersion AddTo(PromotedVersion result, string sentence) =>
        result.Reason.Contains(sentence, StringComparison.Ordinal)
            ? result
            : result with
            {
                Reason = $"{result.Reason}. {sentence}",
            };
}
