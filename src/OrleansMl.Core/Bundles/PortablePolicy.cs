using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Bundles;

/// <summary>Selects the settings of a serving policy that mean the same in another cluster.</summary>
public static class PortablePolicy
{
    /// <summary>Removes the settings that name other versions or datasets, and the rate limits. Returns null if nothing is left.</summary>
    public static ServingPolicy? Of(ServingPolicy policy)
    {
        var portable = policy with
        {
            Traffic = policy.Traffic is { } traffic
                ? new TrafficPolicy
                {
                    Outcome = traffic.Outcome,
                    FeedbackWindowSeconds = traffic.FeedbackWindowSeconds,
                }
                : null,
            Watch = policy.Watch is { } watch
                ? watch with
                {
                    Reference = null,
                    Payloads = null,
                }
                : null,
            Limits = null,
            Retraining = null,
        };
        return portable == ServingPolicy.Default ? null : portable;
    }

    /// <summary>Names the settings that a bundle does not carry.</summary>
    public static IEnumerable<string> FindOmitted(ServingPolicy policy)
    {
        if (
            policy.Traffic
            is not (null or { Split: [], Aliases: [], Shadow: null, Canary: null, Bandit: null })
        )
            yield return "routing between versions";
        if (policy.Watch?.Payloads is not null)
            yield return "payload logging";
        if (policy.Limits is not null)
            yield return "rate limits";
    }
}
