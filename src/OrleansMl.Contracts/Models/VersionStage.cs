namespace OrleansMl.Contracts.Models;

/// <summary>The review stage of a model version.</summary>
public enum VersionStage
{
    /// <summary>The version was trained or imported.</summary>
    Experiment,

    /// <summary>The version was proposed, and possibly approved, but does not serve requests yet.</summary>
    Candidate,

    /// <summary>The version has the alias <c>champion</c>.</summary>
    Production,

    /// <summary>The version previously had the alias.</summary>
    Retired,
}
