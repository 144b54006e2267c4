namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The values of <see cref="AlertSnapshot.Severity"/>.</summary>
public static class AlertSeverities
{
    /// <summary>The fault raises the loss by less than 5%.</summary>
    public const string Low = "low";

    /// <summary>The loss rises by 5 to 25%, or the effect is unknown.</summary>
    public const string Warning = "warning";

    /// <summary>The loss rises by 25% or more, or at least half of the requests are rejected.</summary>
    public const string Critical = "critical";
}
