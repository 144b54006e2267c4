using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Reports an attempt's progress to its task's grain.</summary>
internal sealed class WorkLink(IWorkItem item, int attempt, IArtifactStore store, TimeProvider time)
    : IWorkLink
{
    /// <summary>Whether the task has ordered this attempt to stop.</summary>
    public bool IsRejected { get; private set; }

    public Task ReportAsync(
        WorkProgress progress,
        string? checkpoint,
        CancellationToken cancellationToken
    ) =>
        SendReportAsync(
            new WorkReport
            {
                Attempt = attempt,
                Progress = progress,
                Checkpoint = checkpoint,
            },
            cancellationToken
        );

    public async Task<ArtifactId> StoreAsync(
        string name,
        Stream content,
        CancellationToken cancellationToken
    )
    {
        using var writes = new ArtifactWriteScope();
        var stored = await store.PutAsync(content, cancellationToken);
        var file = new WorkFile
        {
            Name = name,
            Artifact = stored.Id,
            Bytes = stored.Bytes,
        };
        await SendReportAsync(new WorkReport { Attempt = attempt, File = file }, cancellationToken);
        return stored.Id;
    }

    public Task ChangeFilesAsync(
        WorkFileChanges changes,
        string? checkpoint,
        CancellationToken cancellationToken
    ) =>
        SendReportAsync(
            new WorkReport
            {
                Attempt = attempt,
                Changes = changes,
                Checkpoint = checkpoint,
            },
            cancellationToken
        );

    public async Task CompleteAsync(string result) =>
        ApplyDirective(
            await CallAsync(token => item.CompleteAsync(attempt, result, token), default)
        );

    public Task EndAsync(AttemptEnd end) =>
        CallAsync(
            async token =>
            {
                await item.EndAttemptAsync(end, token);
                return true;
            },
            default
        );

    private async Task SendReportAsync(WorkReport report, CancellationToken cancellationToken) =>
        ApplyDirective(
            await CallAsync(token => item.ReportAsync(report, token), cancellationToken)
        );

    private void ApplyDirective(AttemptDirective directive)
    {
        if (directive is AttemptDirective.Continue)
            return;
        IsRejected = true;
        throw new OperationCanceledException(
            directive is AttemptDirective.Cancel
                ? "The task was cancelled."
                : "A newer attempt has taken over the task."
        );
    }

    private Task<T> CallAsync<T>(
        Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken
    ) => GrainRetry.CallAsync(() => call(cancellationToken), time, cancellationToken);
}
