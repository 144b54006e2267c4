using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Comparisons;

/// <summary>Describes the traffic split or bandit that a promotion's canary replaces, because a policy can have only one of the three.</summary>
internal static class RemovedRouting
{
    /// <summary>Returns the setting's name; null if the canary replaces nothing.</summary>
    /// <param name="policy">The model's current policy.</param>
    /// <param name="checkpoint">The result of an earlier attempt, which may have changed the policy already.</param>
    public static string? Describe(TrafficPolicy? policy, PromotedVersion? checkpoint)
    {
        if (policy is { Split.Count: > 0 } or { Bandit: not null })
            return policy.Bandit is null ? "split" : "bandit";
        return checkpoint?.RemovedSetting;
    }

    /// <summary>Records the setting in a promotion's checkpoint or result.</summary>
    public static PromotedVersion AddTo(PromotedVersion result, string setting) =>
        result with
        {
            RemovedSetting = setting,
        };

    /// <summary>Names the recorded setting, if any, in the reason of a promotion that has ended.</summary>
    public static PromotedVersion Explain(PromotedVersion result) =>
        result.RemovedSetting is { } setting
            ? Promotions.AddToReason(
                result,
                $"The canary removed the serving policy's '{setting}' setting, which is not restored automatically"
            )
            : result;
}
