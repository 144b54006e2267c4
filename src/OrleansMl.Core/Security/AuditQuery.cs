using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>An audit log query. Null filters match everything.</summary>
/// <param name="Actor">Exactly this actor.</param>
/// <param name="ActionPrefix">An action prefix, such as <c>model.</c>.</param>
/// <param name="SubjectPrefix">A subject prefix, such as <c>model/fashion</c>.</param>
/// <param name="Request">One request's records.</param>
/// <param name="From">At this time or later.</param>
/// <param name="To">Before this time.</param>
/// <param name="Before">Records older than this id.</param>
/// <param name="Limit">The maximum number of records, 1 to 1,000.</param>
public sealed record AuditQuery(
    string? Actor = null,
    string? ActionPrefix = null,
    string? SubjectPrefix = null,
    string? Request = null,
    DateTimeOffset? From = null,
    DateTimeOffset? To = null,
    long? Before = null,
    int Limit = 100
)
{
    /// <summary>Only records about resources with the prefix of one of these projects, or about one of <see cref="AlsoSubjects"/>.</summary>
    public IReadOnlyCollection<string>? Projects { get; init; }

    /// <summary>The subjects that are included in addition to those of <see cref="Projects"/>.</summary>
    public IReadOnlyCollection<string> AlsoSubjects { get; init; } = [];

    /// <summary>Only records with this outcome.</summary>
    public AuditOutcome? Outcome { get; init; }

    /// <summary>Leaves out each <see cref="AuditOutcome.Asked"/> record whose outcome has been recorded, so that a change is listed once.</summary>
    public bool OncePerChange { get; init; }
}
