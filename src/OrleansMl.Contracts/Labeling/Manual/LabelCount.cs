namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The number of labels of a class or a person.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelCount")]
public sealed record LabelCount
{
    /// <summary>The class or the person.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The number of labels.</summary>
    [Id(1)]
    public required int Count { get; init; }
}
