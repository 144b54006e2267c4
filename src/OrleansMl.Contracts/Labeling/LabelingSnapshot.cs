namespace OrleansMl.Contracts.Labeling;

/// <summary>One version of a labeling definition, which lists the classes and the labeling functions for a dataset.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelingSnapshot")]
public sealed record LabelingSnapshot
{
    /// <summary>The labeling's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The labeling's version number. Any change to the definition creates a new version, unless only the description changed.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The numbers of all stored versions of the labeling definition, oldest first.</summary>
    [Id(2)]
    public IReadOnlyList<int> Versions { get; init; } = [];

    /// <summary>The labeling's definition in YAML or JSON, as it was saved.</summary>
    [Id(3)]
    public required string Document { get; init; }

    /// <summary>The labeling's description.</summary>
    [Id(4)]
    public string Description { get; init; } = "";

    /// <summary>
    /// The dataset whose rows are labeled. The form <c>name@version</c> selects a specific version, and a name alone selects the latest
    /// version.
    /// </summary>
    [Id(5)]
    public required string Dataset { get; init; }

    /// <summary>The classes. Votes and labels are indexes into this list.</summary>
    [Id(6)]
    public required IReadOnlyList<string> Classes { get; init; }

    /// <summary>The dataset column that contains existing human labels. Null if no such column is configured.</summary>
    [Id(7)]
    public string? KnownLabels { get; init; }

    /// <summary>The columns that identify a row across dataset versions.</summary>
    [Id(8)]
    public required IReadOnlyList<string> Key { get; init; }

    /// <summary>The name of the label column in the labeled dataset.</summary>
    [Id(9)]
    public required string Label { get; init; }

    /// <summary>The dataset that receives the labeled rows.</summary>
    [Id(10)]
    public required string Output { get; init; }

    /// <summary>The labeling functions; empty if all labels are assigned manually.</summary>
    [Id(11)]
    public IReadOnlyList<LabelingFunction> Functions { get; init; } = [];

    /// <summary>When the version was saved.</summary>
    [Id(12)]
    public DateTimeOffset SavedAt { get; init; }

    /// <summary>The caller who saved the version.</summary>
    [Id(13)]
    public string SavedBy { get; init; } = "";
}
