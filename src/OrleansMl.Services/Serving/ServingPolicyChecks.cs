using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Sequences;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving;

/// <summary>Says what is wrong with a serving policy: each section has its checks beside what it governs.</summary>
public static class ServingPolicyChecks
{
    /// <summary>The problems, each with the section's and key's name; none means that it may be set.</summary>
    public static IReadOnlyList<string> Problems(ServingPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        return
        [
            .. BatchingPolicyChecks.Problems(policy.Batching),
            .. TrafficPolicyChecks.Problems(policy.Traffic),
            .. DeclaredRanges.PolicyProblems(policy.Cache, "cache"),
            .. SequencePolicyChecks.Problems(policy.Sequences),
            .. WatchPolicyChecks.Problems(policy.Watch),
            .. policy is { Watch.Quality: not null, Traffic: null }
                ?
                [
                    "watch.quality: requires a traffic section in the serving policy. Without that section, predictions get no IDs for matching them to ground truth. An empty 'traffic' section is enough.",
                ]
                : Array.Empty<string>(),
            .. LimitPolicyChecks.ProblemsOfModel(policy.Limits),
        ];
    }
}
