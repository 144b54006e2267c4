using OrleansMl.Core.Documents;

namespace OrleansMl.Gateway.Security;

/// <summary>
/// How long the audit log is kept. Use the same retention on all silos, because the silo with the shortest retention deletes entries for
/// the whole cluster.
/// </summary>
public sealed class AuditOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Audit";

    // A sign-out's entry must outlive the longest console session.
    private const int MinDays = 30;
    private const int MaxDays = 36_500;

    /// <summary>Days after which audit entries are permanently deleted, 30 to 36,500; 0 keeps them forever.</summary>
    /// <value>The default is 0.</value>
    public int RetentionDays { get; set; }

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (RetentionDays is not (0 or (>= MinDays and <= MaxDays)))
            yield return $"{nameof(RetentionDays)}: expected {MinDays} to {MaxDays}, or 0 to keep all entries, got {RetentionDays}.";
    }
}
