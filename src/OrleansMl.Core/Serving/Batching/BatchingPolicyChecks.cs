using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>Validates a policy's <c>batching</c> section.</summary>
public static class BatchingPolicyChecks
{
    /// <summary>Returns the validation errors, each with the key and the expected and actual values.</summary>
    public static IEnumerable<string> Problems(BatchingPolicy? section)
    {
        foreach (var problem in DeclaredRanges.PolicyProblems(section, "batching"))
            yield return problem;
        if (section is { } s && (s.DefaultPriority < 1 || s.DefaultPriority > s.PriorityLevels))
            yield return $"batching.defaultPriority: expected 1 to {s.PriorityLevels}, got {s.DefaultPriority}.";
    }
}
