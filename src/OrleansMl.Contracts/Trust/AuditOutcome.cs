namespace OrleansMl.Contracts.Trust;

/// <summary>The outcome of an audited action.</summary>
public enum AuditOutcome
{
    /// <summary>
    /// The action was requested but has not run yet. An audit record with this outcome is written before the action changes anything. If
    /// the log has no later record for the same request, the action's outcome is unknown.
    /// </summary>
    Asked,

    /// <summary>The action completed.</summary>
    Done,

    /// <summary>The action was rejected and changed nothing.</summary>
    Refused,

    /// <summary>The action failed, but may have taken effect.</summary>
    Failed,
}
