using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Limits;

/// <summary>Says what is wrong with limits.</summary>
public static class LimitPolicyChecks
{
    /// <summary>Lets limits of a key pass that may be set.</summary>
    /// <exception cref="InvalidInputException">They may not; the message names all problems.</exception>
    public static void Require(LimitPolicy? limits)
    {
        var problems = Problems(limits).ToList();
        if (problems.Count > 0)
            throw new InvalidInputException(string.Join(' ', problems));
    }

    /// <summary>The problems of a model's limits: how many calls run or wait at a time is its batching's to say, and all its callers are equal.</summary>
    public static IEnumerable<string> ProblemsOfModel(LimitPolicy? limits)
    {
        foreach (var problem in Problems(limits))
            yield return problem;
        if (limits?.ConcurrentRequests is not null)
            yield return "limits.concurrentRequests: not supported for models; set batching.queueLimit and batching.instances instead.";
        if (limits is { LowPriority: true })
            yield return "limits.lowPriority: only supported for API keys, not for models.";
    }

    /// <summary>The problems, each with its key's name; none means that they may be set.</summary>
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
