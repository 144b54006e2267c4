namespace OrleansMl.Contracts.Features;

/// <summary>A feature view's summary in the catalog, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record FeatureViewSummary
{
    /// <summary>The view's name.</summary>
    public required string Name { get; init; }

    /// <summary>The latest version.</summary>
    public required int Version { get; init; }

    /// <summary>The view's description.</summary>
    public string Description { get; init; } = "";

    /// <summary>The view's owner.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The dataset, topic, feature view or model from which the view gets its values.</summary>
    public string Source { get; init; } = "";

    /// <summary>The entity key columns.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The names of the view's features.</summary>
    public IReadOnlyList<string> Features { get; init; } = [];

    /// <summary>When the version was saved.</summary>
    public DateTimeOffset SavedAt { get; init; }
}
