namespace OrleansMl.Contracts.Models;

/// <summary>The review stage of a model version.</summary>
public enum VersionStage
{
    /// <summary>
    /// The stage of a newly trained or imported version. The version has never been the <c>champion</c>, and no proposal to promote it is
    /// pending or approved.
    /// </summary>
    Experiment,

    /// <summary>
    /// The version was proposed for the alias <c>champion</c> but has not received it yet. The proposal may be pending or approved.
    /// </summary>
    Candidate,

    /// <summary>The version has the alias <c>champion</c>.</summary>
    Production,

    /// <summary>The version used to have the alias <c>champion</c>, but no longer has it.</summary>
    Retired,
}
