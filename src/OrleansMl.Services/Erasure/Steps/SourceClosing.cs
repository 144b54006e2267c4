using OrleansMl.Core.Artifacts;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Erasure.Steps;

/// <summary>Drops the cached results of shards, and records when the sources became clean.</summary>
internal sealed class SourceClosing(IArtifactReferences references, TimeProvider time)
    : IErasureStep
{
    public ErasurePhase Phase => ErasurePhase.SourcesClosed;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        if (pass.Attempt.IsReadOnly)
            return;

        await ShardCache.ClearAsync(references, pass.Attempt.Includes, cancellationToken);
        await pass.Attempt.CloseSourcesAsync(time.GetUtcNow());
    }
}
