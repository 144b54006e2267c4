using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Work;

/// <summary>A file that a task produced. The file is retained for as long as the task is retained.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkFile")]
public sealed record WorkFile
{
    /// <summary>The file's name, unique within the task.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The ID of the artifact that stores the file's content.</summary>
    [Id(1)]
    public required ArtifactId Artifact { get; init; }

    /// <summary>The size in bytes.</summary>
    [Id(2)]
    public required long Bytes { get; init; }
}
