using System.ComponentModel;

namespace OrleansMl.Contracts.Serving;

/// <summary>The load state of a model version on a silo.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ModelResidenceState
{
    /// <summary>The version is loaded and serving requests.</summary>
    Ready,

    /// <summary>The version is being loaded.</summary>
    Loading,

    /// <summary>
    /// The last attempt to load the version failed. <see cref="ModelResidence.Reason"/> gives the cause of the failure and the time
    /// of the next attempt.
    /// </summary>
    Failed,
}
