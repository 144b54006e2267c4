using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Limits;

/// <summary>Validates limit policies.</summary>
public static class LimitPolicyChecks
{
    /// <summary>Validates an API key's limits.</summary>
    /// <exception cref="InvalidInputException">The limits are invalid. The message lists all problems.</exception>
    public static void Require(LimitPolicy? limits)
    {
        var problems = Problems(limits).ToList();
        if (problems.Count > 0)
            throw new InvalidInputException(string.Join(' ', problems));
    }

    /// <summary>Validates a model's limits. Its batching policy controls concurrency and queuing, and all its callers have equal priority.</summary>
    public static IEnumerable<string> ProblemsOfModel(LimitPolicy? limits)
    {
        foreach (var problem in Problems(limits))
            yield return problem;
        if (limits?.ConcurrentRequests is not null)
            yield return "limits.concurrentRequests: not supported for models; set batching.queueLimit and batching.instances instead.";
        if (limits is { LowPriority: true })
            yield return "limits.lowPriority: only supported for API keys, not for models.";
    }

    /// <summary>Returns the validation errors, each naming its key.</summary>
    public static IEnumerable<string> Problems(LimitPolicy? limits)
    {
        foreach (var problem in DeclaredRanges.PolicyProblems(limits, "limits"))
            yield return problem;
        foreach (
            var (key, burst, rate) in new[]
            {
                ("requestBurst", limits?.RequestBurst, limits?.RequestsPerSecond),
                ("rowBurst", limits?.RowBurst, limits?.RowsPerSecond),
                ("byteBurst", limits?.ByteBurst, limits?.BytesPerSecond),
            }
        )
        {
            if (burst is not null && rate is null)
                yield return $"limits.{key}: a burst limit requires the corresponding per-second rate.";
        }
    }
}
