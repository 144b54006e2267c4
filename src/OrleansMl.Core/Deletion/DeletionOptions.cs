using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Deletion;

/// <summary>The trash and the retention policies.</summary>
public sealed class DeletionOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Deletion";

    /// <summary>Days for which a deleted resource can be restored; 0 purges at once. A change applies to later deletions. Default 7.</summary>
    [Range(0, 3_650)]
    public double TrashDays { get; set; } = 7;

    /// <summary>Days for which a model version is in use after an application has called it by its number; 0 ignores calls. Default 7.</summary>
    [Range(0, 3_650)]
    public double RecentCallDays { get; set; } = 7;

    /// <summary>Seconds between sweeps, which apply the retention policies, purge the expired trash and finish interrupted deletions. Default 60.</summary>
    [Range(1, 86_400)]
    public int SweepSeconds { get; set; } = 60;

    /// <summary>Returns whether a deletion is permanent.</summary>
    public bool Purges(bool isRequested) => isRequested || TrashDays <= 0;
}
