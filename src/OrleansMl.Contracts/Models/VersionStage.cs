namespace OrleansMl.Contracts.Models;

/// <summary>The review stage of a model version.</summary>
public enum VersionStage
{
    /// <summary>The version was trained or imported, but has no pending or approved proposal and has never had the alias <c>champion</c>.</summary>
    Experiment,

    /// <summary>The version was proposed for the alias <c>champion</c> and may already be approved, but has not received the alias yet.</summary>
    Candidate,

    /// <summary>The version has the alias <c>champion</c>.</summary>
    Production,

    /// <summary>The version used to have the alias <c>champion</c>, but no longer has it.</summary>
    Retired,
}
