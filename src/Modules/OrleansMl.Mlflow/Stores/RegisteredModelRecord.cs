using System.Collections.Immutable;

namespace OrleansMl.Mlflow.Stores;

/// <summary>The metadata that MLflow's registry adds to a model. Version numbers and aliases belong to the model's grain.</summary>
/// <param name="Model">The model's name in OrleansMl, which never changes.</param>
/// <param name="Name">The name in MLflow, with its project's prefix.</param>
/// <param name="CreatedAt">Milliseconds since 1970.</param>
/// <param name="UpdatedAt">Milliseconds since 1970.</param>
public sealed record RegisteredModelRecord(
    string Model,
    string Name,
    long CreatedAt,
    long UpdatedAt
)
{
    /// <summary>Free text.</summary>
    public string Description { get; init; } = "";

    /// <summary>When the model was last renamed, which also counts as a change of its versions; 0 if never.</summary>
    public long RenamedAt { get; init; }

    /// <summary>The tags.</summary>
    public ImmutableDictionary<string, string> Tags { get; init; } = [];

    /// <summary>For each alias that was set with capitals: its spelling, by the lower-case alias.</summary>
    public ImmutableDictionary<string, string> AliasSpellings { get; init; } = [];
}
