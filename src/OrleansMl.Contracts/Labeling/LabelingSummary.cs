namespace OrleansMl.Contracts.Labeling;

/// <summary>The catalog's summary of a labeling definition, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record LabelingSummary
{
    /// <summary>The labeling's name.</summary>
    public required string Name { get; init; }

    /// <summary>The latest version.</summary>
    public required int Version { get; init; }

    /// <summary>The labeling's description.</summary>
    public string Description { get; init; } = "";

    /// <summary>The dataset whose rows are labeled.</summary>
    public required string Dataset { get; init; }

    /// <summary>The classes.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>The names of the labeling functions.</summary>
    public IReadOnlyList<string> Functions { get; init; } = [];

    /// <summary>When the version was saved.</summary>
    public DateTimeOffset SavedAt { get; init; }
}
