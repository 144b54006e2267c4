using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Sequences;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving;

/// <summary>Validates a serving policy by delegating to each section's checks.</summary>
public static class ServingPolicyChecks
{
    /// <summary>Returns the validation errors, each naming its section and key.</summary>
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
            .. RetrainingPolicyChecks.Problems(policy.Retraining),
            .. TaskRegistry.All.SelectMany(task => task.CheckPolicy(policy)),
            .. LimitPolicyChecks.ProblemsOfModel(policy.Limits),
            .. policy.Device is { } device && !Enum.IsDefined(device)
                ? [$"device: expected auto, cpu, cuda or webgpu, got {device}."]
                : Array.Empty<string>(),
        ];
    }
}
