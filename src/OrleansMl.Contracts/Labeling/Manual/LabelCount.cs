namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The number of labels that belong to one class, or that one annotator assigned.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelCount")]
public sealed record LabelCount
{
    /// <summary>The name of the class or annotator whose labels are counted.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The number of labels.</summary>
    [Id(1)]
    public required int Count { get; init; }
}
