using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Storage.Artifacts;

/// <summary>An object of an <see cref="ObjectArtifactStore"/>.</summary>
internal sealed record StoredObject(string Key, long Bytes, DateTimeOffset? Modified)
{
    /// <summary>Truncates the time to seconds, so that listings (milliseconds) and HEAD (seconds) agree on an artifact's age.</summary>
    public ArtifactInfo ToInfo(ArtifactId id) =>
        new(id, Bytes, DateTimeOffset.FromUnixTimeSeconds(Modified?.ToUnixTimeSeconds() ?? 0));
}
