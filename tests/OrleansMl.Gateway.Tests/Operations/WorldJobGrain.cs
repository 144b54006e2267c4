using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Gateway.Tests.Operations;

internal sealed class WorldJobGrain : Grain, IInferenceJobGrain, IWorldJobGrain
{
    private InferenceJobSnapshot? _job;

    public Task<InferenceJobSnapshot> SubmitAsync(
        InferenceJobSpec spec,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            _job ??= new InferenceJobSnapshot
            {
                Id = this.GetPrimaryKeyString(),
                Spec = spec,
                Phase = InferenceJobPhase.Queued,
            }
        );

    public Task<InferenceJobSnapshot?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_job);

    public Task<InferenceJobSnapshot?> WaitAsync(long seen, CancellationToken cancellationToken) =>
        Task.FromResult(_job is null ? null : _job with { Revision = seen + 1 });

    public Task<InferenceJobSnapshot> CancelAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_job = _job! with { Phase = InferenceJobPhase.Cancelled });

    public Task AddChunkAsync(JobChunk chunk)
    {
        _job = _job! with { Chunks = [.. _job.Chunks, chunk] };
        return Task.CompletedTask;
    }

    public Task CompleteAsync(ArtifactId result)
    {
        _job = _job! with { Phase = InferenceJobPhase.Succeeded, Result = result };
        return Task.CompletedTask;
    }
}
