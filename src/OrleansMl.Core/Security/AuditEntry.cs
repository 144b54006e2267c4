using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>An audit record, which the log timestamps. Overlong strings are truncated rather than rejected, so that a record never fails because of its details.</summary>
/// <param name="Actor"><c>Caller.Name</c> or <see cref="System"/>.</param>
/// <param name="Action">A dotted action name, such as <c>model.alias.move</c>.</param>
/// <param name="Subject">The affected resource, such as <c>model/fashion</c>.</param>
/// <param name="Detail">Additional context. Must not contain secrets.</param>
/// <param name="Origin">The caller's address, or the silo's name.</param>
/// <param name="Request">Correlates the records of one request. Empty for a standalone record.</param>
public sealed record AuditEntry(
    string Actor,
    string Action,
    string Subject,
    AuditOutcome Outcome = AuditOutcome.Done,
    string Detail = "",
    string Origin = "",
    string Request = ""
)
{
    /// <summary>The actor for the cluster's automatic actions.</summary>
    public const string System = "system";
}
