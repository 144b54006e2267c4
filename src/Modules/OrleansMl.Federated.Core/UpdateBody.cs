using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Federated.Core;

/// <summary>An update's bytes as a gateway received them, in memory or in a file. The gateway owns them, and they are valid only during the call.</summary>
public sealed record UpdateBody
{
    /// <summary>The content hash, computed during the upload.</summary>
    public required ArtifactId Content { get; init; }

    /// <summary>The content length.</summary>
    public required long Bytes { get; init; }

    /// <summary>The bytes; empty when they are in <see cref="File"/>.</summary>
    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>The path of the file with the bytes; null when they are in <see cref="Data"/>.</summary>
    public string? File { get; init; }
}
