namespace OrleansMl.Contracts.Trust;

/// <summary>The outcome of an audited action.</summary>
public enum AuditOutcome
{
    /// <summary>
    /// The action was requested. This record is written before anything changes. If the log has no later record for the same request, the
    /// action's outcome is unknown.
    /// </summary>
    Asked,

    /// <summary>The action completed.</summary>
    Done,

    /// <summary>The action was rejected; nothing changed.</summary>
    Refused,

    /// <summary>The action failed, but may have taken effect.</summary>
    Failed,
}
