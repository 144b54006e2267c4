using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Security;

/// <summary>Audits automatic changes: as requested beforehand and as done afterward. Both writes are idempotent, giving one record per change.</summary>
public sealed class RuleAudit(IAuditLog log, IOptions<SiloMetadata> metadata)
{
    /// <summary>Records a change that a rule is about to make.</summary>
    /// <param name="rule">The rule's name, for example <c>promotion</c>.</param>
    /// <param name="action">The audit log's action name.</param>
    /// <param name="subject">The affected resource.</param>
    /// <param name="detail">Before → after, and why.</param>
    /// <param name="change">The change's idempotency key.</param>
    /// <exception cref="UnavailableException">The entry could not be written, so the change must not be made.</exception>
    public async Task<AuditEntry> RecordRequestedAsync(
        string rule,
        string action,
        string subject,
        string detail,
        string change,
        CancellationToken cancellationToken
    )
    {
        var entry = new AuditEntry(
            $"rule {rule}",
            action,
            subject,
            AuditOutcome.Asked,
            detail,
            metadata.Value.Metadata.GetValueOrDefault(SiloMetadataKeys.Name) ?? "",
            change
        );
        await log.RecordAsync(entry, cancellationToken);
        return entry;
    }

    /// <summary>Records that the change was made.</summary>
    /// <exception cref="UnavailableException">The entry could not be written and stays "asked".</exception>
    public Task RecordCompletedAsync(AuditEntry requestEntry, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(requestEntry);
        return log.RecordAsync(
            requestEntry with
            {
                Outcome = AuditOutcome.Done,
            },
            cancellationToken
        );
    }

    /// <summary>Records that the change was rejected.</summary>
    public Task RecordRejectedAsync(
        AuditEntry requestEntry,
        string why,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(requestEntry);
        return log.RecordAsync(
            requestEntry with
            {
                Outcome = AuditOutcome.Refused,
                Detail = why,
            },
            cancellationToken
        );
    }
}
