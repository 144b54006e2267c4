namespace OrleansMl.Contracts.Serving;

/// <summary>The load state of a model version on a silo.</summary>
public enum ModelResidenceState
{
    /// <summary>Loaded and serving requests.</summary>
    Ready,

    /// <summary>Being loaded.</summary>
    Loading,

    /// <summary>The last load failed; the reason gives the cause and the time of the next attempt.</summary>
    Failed,
}
