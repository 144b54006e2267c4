using System.Collections.Immutable;

namespace OrleansMl.Mlflow.Stores;

/// <summary>The metadata that MLflow's registry adds to a model version.</summary>
/// <param name="Model">The model's name in OrleansMl.</param>
/// <param name="Version">The number, which is the same in MLflow and OrleansMl.</param>
/// <param name="CreatedAt">Milliseconds since 1970.</param>
/// <param name="UpdatedAt">Milliseconds since 1970.</param>
public sealed record RegisteredVersionRecord(
    string Model,
    int Version,
    long CreatedAt,
    long UpdatedAt
)
{
    /// <summary>The source as the client gave it; null for a version that was trained or imported in OrleansMl.</summary>
    public string? Source { get; init; }

    /// <summary>Where clients find the files if the cluster does not have them; null if it does.</summary>
    public string? ExternalLocation { get; init; }

    /// <summary>The run that produced the version, or empty.</summary>
    public string RunId { get; init; } = "";

    /// <summary>A link to a run on another server, or empty.</summary>
    public string RunLink { get; init; } = "";

    /// <summary>The logged model that was registered, or empty.</summary>
    public string LoggedModelId { get; init; } = "";

    /// <summary>The caller who registered the version.</summary>
    public string User { get; init; } = "";

    /// <summary>Free text.</summary>
    public string Description { get; init; } = "";

    /// <summary><c>None</c>, <c>Staging</c>, <c>Production</c> or <c>Archived</c>.</summary>
    public string Stage { get; init; } = "None";

    /// <summary>The tags.</summary>
    public ImmutableDictionary<string, string> Tags { get; init; } = [];
}
