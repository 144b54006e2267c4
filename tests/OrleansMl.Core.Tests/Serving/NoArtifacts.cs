using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Core.Tests.Serving;

internal sealed class NoArtifacts : ILocalArtifacts
{
    public Task<IArtifactLease> AcquireAsync(ArtifactId id, CancellationToken cancellationToken) =>
        throw new InvalidOperationException("The version has no file.");
}
