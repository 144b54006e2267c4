using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Federated;

/// <summary>A file that a device downloads from <c>/fl/v1/jobs/JOB/files/SHA256</c> and caches by its hash.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceFile")]
public sealed record DeviceFile
{
    /// <summary>The file's hash.</summary>
    [Id(0)]
    public required ArtifactId Sha256 { get; init; }

    /// <summary>The file's size in bytes.</summary>
    [Id(1)]
    public required long Bytes { get; init; }
}
