using System.Globalization;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Describes what a running canary's step is waiting for.</summary>
public static class CanaryWait
{
    /// <summary>Returns the step's condition and deadline as a clause.</summary>
    public static string Describe(CanaryPolicy policy, CanaryStatus status)
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(status);
        var needs =
            $"this step needs {policy.MinRequests:N0} requests to version {status.Candidate}";
        return policy.MaxWaitSeconds is { } seconds
            ? $"{needs} and ends by {Format(status.Since.AddSeconds(Math.Max(seconds, policy.HoldSeconds)))} at the latest"
            : $"{needs} and waits for them indefinitely (set maxWaitSeconds to limit this)";
    }

    /// <summary>Formats a deadline.</summary>
    public static string Format(DateTimeOffset deadline) =>
        deadline.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
