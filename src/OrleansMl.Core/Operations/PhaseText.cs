namespace OrleansMl.Core.Operations;

/// <summary>Describes the phase of a task, run or job in a sentence.</summary>
public static class PhaseText
{
    /// <summary>Returns the phase with its verb, such as <c>is running</c>, <c>has failed</c> or <c>was cancelled</c>.</summary>
    public static string WithVerb(Enum phase) =>
        $"{phase}".ToLowerInvariant() switch
        {
            "succeeded" => "has succeeded",
            "failed" => "has failed",
            "expired" => "has expired",
            "cancelled" => "was cancelled",
            var name => $"is {name}",
        };
}
