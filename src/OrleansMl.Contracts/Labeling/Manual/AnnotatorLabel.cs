namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>One person's label of a row.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AnnotatorLabel")]
public sealed record AnnotatorLabel
{
    /// <summary>The name of the API key or signed-in user.</summary>
    [Id(0)]
    public required string Annotator { get; init; }

    /// <summary>The class.</summary>
    [Id(1)]
    public required string Label { get; init; }
}
