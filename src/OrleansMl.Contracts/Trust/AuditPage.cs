namespace OrleansMl.Contracts.Trust;

/// <summary>A page of the audit log, newest first.</summary>
public sealed record AuditPage
{
    /// <summary>The records.</summary>
    public required IReadOnlyList<AuditRecord> Items { get; init; }

    /// <summary>The value to pass as the parameter <c>before</c> to get the next page; null on the last page.</summary>
    public long? Next { get; init; }
}
