namespace OrleansMl.Contracts.Training;

/// <summary>The version of a pretrained encoder that a run or search uses. It is resolved at submission.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PinnedEncoder")]
public sealed record PinnedEncoder
{
    /// <summary>The encoder as the configuration names it, such as <c>minilm</c> or <c>minilm@champion</c>.</summary>
    [Id(0)]
    public required string Reference { get; init; }

    /// <summary>The version that the reference resolved to.</summary>
    [Id(1)]
    public required Models.ModelVersionId Version { get; init; }

    /// <summary>The version's ONNX file.</summary>
    [Id(2)]
    public required Artifacts.ArtifactId Onnx { get; init; }

    /// <summary>The version's inputs and outputs.</summary>
    [Id(3)]
    public required Models.ModelSignature Signature { get; init; }
}
