using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>A task grain that starts its work immediately in the background and persists nothing.</summary>
[Reentrant]
internal sealed class WorldWorkGrain(IEnumerable<WorkKind> kinds, IServiceProvider services)
    : Grain,
        IWorkGrain,
        IWorkLink,
        IDisposable
{
    private CancellationTokenSource _stop = new();
    private WorkSnapshot? _work;
    private TaskCompletionSource _changed = new();

    public void Dispose() => _stop.Dispose();

    public Task<WorkSnapshot> SubmitAsync(WorkSpec spec, CancellationToken cancellationToken)
    {
        if (_work is null)
        {
            _work = new WorkSnapshot
            {
                Id = this.GetPrimaryKeyString(),
                Spec = spec,
                Phase = WorkPhase.Running,
                Attempt = 1,
            };
            _ = RunAsync(kinds.Single(kind => kind.Name == spec.Kind));
        }
        return Task.FromResult(_work);
    }

    public Task<WorkSnapshot?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_work);

    public async Task<WorkSnapshot?> WaitAsync(long seen, CancellationToken cancellationToken)
    {
        if (_work?.Revision == seen && !WorkStateMachine.HasEnded(_work.Phase))
            await _changed.Task.WaitAsync(cancellationToken);
        return _work;
    }

    public async Task<WorkSnapshot> CancelAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        return _work!;
    }

    public Task<WorkSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        _stop = new CancellationTokenSource();
        _work = Change(_work! with { Phase = WorkPhase.Running, Error = null });
        _ = RunAsync(kinds.Single(kind => kind.Name == _work.Spec.Kind));
        return Task.FromResult(_work);
    }

    public Task ReportAsync(
        WorkProgress progress,
        string? checkpoint,
        CancellationToken cancellationToken
    )
    {
        Change(_work! with { Progress = progress });
        return Task.CompletedTask;
    }

    public async Task<ArtifactId> StoreAsync(
        string name,
        Stream content,
        CancellationToken cancellationToken
    )
    {
        var stored = await services
            .GetRequiredService<IArtifactStore>()
            .PutAsync(content, cancellationToken);
        var file = new WorkFile
        {
            Name = name,
            Artifact = stored.Id,
            Bytes = stored.Bytes,
        };
        Change(_work! with { Files = [.. _work.Files, file] });
        return stored.Id;
    }

    public Task ChangeFilesAsync(
        WorkFileChanges changes,
        string? checkpoint,
        CancellationToken cancellationToken
    )
    {
        Change(_work! with { Files = changes.ApplyTo(_work.Files) });
        return Task.CompletedTask;
    }

    private async Task RunAsync(WorkKind kind)
    {
        try
        {
            var start = new WorkStart
            {
                Id = _work!.Id,
                Kind = kind.Name,
                Attempt = 1,
                Document = _work.Spec.Document,
            };
            var result = await kind.RunAsync(services, start, this, _stop.Token);
            Change(_work with { Phase = WorkPhase.Succeeded, Result = result });
        }
        catch (Exception error)
        {
            Change(
                _work! with
                {
                    Phase = _stop.IsCancellationRequested ? WorkPhase.Cancelled : WorkPhase.Failed,
                    Error = error.Message,
                    ErrorCode = WorkError.CodeOf(error),
                }
            );
        }
    }

    private WorkSnapshot Change(WorkSnapshot next)
    {
        _work = next with { Revision = next.Revision + 1 };
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
        return _work;
    }
}
