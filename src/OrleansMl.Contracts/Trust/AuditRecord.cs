namespace OrleansMl.Contracts.Trust;

/// <summary>One line of the audit log.</summary>
public sealed record AuditRecord
{
    /// <summary>The record's position in the log, increasing from 1.</summary>
    public required long Id { get; init; }

    /// <summary>When it was written.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The actor: a key's or token's name, <c>local</c> for a caller over loopback, or <c>system</c> for the cluster itself.</summary>
    public required string Actor { get; init; }

    /// <summary>The action, for example <c>model.alias.move</c>.</summary>
    public required string Action { get; init; }

    /// <summary>The affected resource, for example <c>model/fashion</c>.</summary>
    public required string Subject { get; init; }

    /// <summary>The action's outcome.</summary>
    public required AuditOutcome Outcome { get; init; }

    /// <summary>Additional details; may be empty.</summary>
    public string Detail { get; init; } = "";

    /// <summary>Where the call came from: an address, or a silo.</summary>
    public string Origin { get; init; } = "";

    /// <summary>The id that correlates the records of one request.</summary>
    public required string Request { get; init; }
}
