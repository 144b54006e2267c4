namespace OrleansMl.Contracts.Trust;

/// <summary>One line of the audit log.</summary>
public sealed record AuditRecord
{
    /// <summary>The record's position in the log, increasing from 1.</summary>
    public required long Id { get; init; }

    /// <summary>When the audit record was written.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>
    /// The name of the API key or token that performed the action. The name is <c>local</c> for a caller on the loopback interface, and
    /// <c>system</c> for the cluster itself.
    /// </summary>
    public required string Actor { get; init; }

    /// <summary>The action, for example <c>model.alias.move</c>.</summary>
    public required string Action { get; init; }

    /// <summary>The affected resource, for example <c>model/fashion</c>.</summary>
    public required string Subject { get; init; }

    /// <summary>The action's outcome.</summary>
    public required AuditOutcome Outcome { get; init; }

    /// <summary>Additional details about the action, or an empty string.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The network address or the silo from which the call came.</summary>
    public string Origin { get; init; } = "";

    /// <summary>The request id, which is the same in all audit records of one request.</summary>
    public required string Request { get; init; }
}
