using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Work;

/// <summary>A file that a task produced. It is retained as long as the task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkFile")]
public sealed record WorkFile
{
    /// <summary>The file's name, unique within the task.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The file's content.</summary>
    [Id(1)]
    public required ArtifactId Artifact { get; init; }

    /// <summary>The size in bytes.</summary>
    [Id(2)]
    public required long Bytes { get; init; }
}
