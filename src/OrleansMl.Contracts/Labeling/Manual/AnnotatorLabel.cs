namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The label that one annotator gave to a row.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AnnotatorLabel")]
public sealed record AnnotatorLabel
{
    /// <summary>The annotator, identified by the name of an API key or a signed-in user.</summary>
    [Id(0)]
    public required string Annotator { get; init; }

    /// <summary>The class.</summary>
    [Id(1)]
    public required string Label { get; init; }
}
