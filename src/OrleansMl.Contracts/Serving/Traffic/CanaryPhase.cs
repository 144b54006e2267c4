namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The phase of a canary.</summary>
[GenerateSerializer]
[Alias("oml.CanaryPhase")]
public enum CanaryPhase
{
    /// <summary>The new version's traffic share is increasing in steps.</summary>
    Running = 0,

    /// <summary>The canary's last step is complete, and the alias (such as <c>champion</c>) is about to move to the new version.</summary>
    Promoting = 1,

    /// <summary>
    /// The alias (such as <c>champion</c>) now points to the new version, which is still monitored and can be rolled back.
    /// </summary>
    Watching = 2,

    /// <summary>The alias (such as <c>champion</c>) now points to the new version, and the promotion is final.</summary>
    Promoted = 3,

    /// <summary>
    /// The new version was promoted, but then breached one of the canary's thresholds. The alias (such as <c>champion</c>) is about to
    /// move back to the old version.
    /// </summary>
    RollingBack = 4,

    /// <summary>The old version serves all requests again.</summary>
    RolledBack = 5,
}
