using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>
/// The durable, append-only log of who changed what. Each change is recorded as <see cref="AuditOutcome.Asked"/> beforehand, so that none goes
/// unrecorded, and as done, rejected or failed afterwards. HTTP routes opt in with <c>Audited("…")</c>; automatic actions such as promotions
/// and rollbacks call this directly.
/// </summary>
public interface IAuditLog
{
    /// <summary>Durably appends a record. Idempotent per request, action and outcome.</summary>
    /// <exception cref="UnavailableException">The record could not be written. Do not make the change.</exception>
    Task RecordAsync(AuditEntry entry, CancellationToken cancellationToken);

    /// <summary>Reads records, newest first.</summary>
    /// <exception cref="InvalidInputException">The query's limit is out of range.</exception>
    Task<IReadOnlyList<AuditRecord>> ListAsync(
        AuditQuery query,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes at most <paramref name="limit"/> of the oldest records from before a time, and returns their number.</summary>
    /// <exception cref="UnavailableException">The database does not respond.</exception>
    Task<int> DeleteAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken);
}
