namespace OrleansMl.Client.Typed;

/// <summary>What a training did to the served model.</summary>
public enum TrainingOutcome
{
    /// <summary>The new version went live.</summary>
    Promoted = 0,

    /// <summary>The same rows and options went live earlier, so nothing changed. A rollback or online learning since then still holds.</summary>
    Unchanged = 1,

    /// <summary>The version is not served, because it is clearly worse than the served one, failed a promotion rule or was declined.</summary>
    Rejected = 2,

    /// <summary>The version waits for an approval, an operator or the end of a canary release.</summary>
    Pending = 3,
}
