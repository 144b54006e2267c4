using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Tokens;

namespace OrleansMl.Grains.Work;

// Tasks that run users' code. Every such task is created and resumed here, so the permission is checked here.
internal sealed partial class WorkGrain : ITaskTokenGrain
{
    private const int MaxUndeleted = 50;
    private static readonly TimeSpan MinFileAge = TimeSpan.FromSeconds(5);

    private readonly List<ArtifactId> _undeleted = [];

    // Unlike the task's files, the uploads that its document names cannot be downloaded by hash: a client can name any hash.
    private string CodeHolder => $"code/{Owner}";

    private ICodeAccess CodeAccess => provider.GetRequiredService<ICodeAccess>();

    public Task<string?> VerifyTokenAsync(
        int attempt,
        string proof,
        CancellationToken cancellationToken
    )
    {
        var isValid =
            State is { TokenSecret: { } secret, Course.Phase: WorkPhase.Running }
            && State.Course.Attempt == attempt
            && new TaskToken(Id, attempt, proof).Matches(secret);
        if (!isValid || State.CodeOwner is null)
            return Task.FromResult<string?>(null);

        // A flow's code runs as the flow's author, but what it proposes is also due to whoever started the run.
        var owner = TaskOwner.FromJson(State.CodeOwner);
        owner = owner with
        {
            OtherIdentities = Initiators.Union(owner.OtherIdentities, State.Initiators),
        };
        return Task.FromResult<string?>(owner.ToJson());
    }

    protected override Task AuthorizeResumeAsync(CancellationToken cancellationToken)
    {
        if (State.CodeOwner is not null)
            CodeAccess.Require(Id);
        return Task.CompletedTask;
    }

    protected override async Task CommitAsync(WorkState next, WorkStateMachine stateMachine)
    {
        var previous = State.Files;
        await base.CommitAsync(next, stateMachine);

        // Checkpoints and logs are replaced many times, and would otherwise fill the store.
        if (
            !ReferenceEquals(previous, next.Files)
            && (next.CodeOwner is not null || (next.Spec is { } spec && Kind(spec).ReplacesFiles))
        )
            await Services.TryAsync(
                DeleteAsync([
                    .. previous
                        .Select(file => file.Artifact)
                        .Except(next.Files.Select(file => file.Artifact)),
                ]),
                Key
            );
    }

    /// <summary>Returns the owner of a new task that runs code itself or through its children; null for any other task.</summary>
    private string? FindCodeOwner(WorkKind kind)
    {
        if (kind.Options.RunsCode)
            return CodeAccess.Require(Id);
        return kind.Options.InheritsOwner && CurrentOwner.Json is { Length: > 0 } owner
            ? owner
            : null;
    }

    private async Task DeleteAsync(IReadOnlyList<ArtifactId> replaced)
    {
        if (replaced.Count == 0)
            return;

        await References.RemoveAsync(Owner, replaced, CancellationToken.None);
        if (provider.GetRequiredService<IArtifactStore>() is not IArtifactExpiry store)
            return;

        // Another task may have just stored the same bytes and not yet referenced them, so a young file waits for the next change.
        var unreferenced = await References.FindUnreferencedAsync(
            [.. replaced.Union(_undeleted)],
            CancellationToken.None
        );
        _undeleted.RemoveAll(artifact => !unreferenced.Contains(artifact));
        foreach (var artifact in unreferenced)
        {
            if (await store.DeleteOlderAsync(artifact, Now - MinFileAge, CancellationToken.None))
                _undeleted.Remove(artifact);
            else if (!_undeleted.Contains(artifact))
                _undeleted.Add(artifact);
        }

        // Garbage collection finds the rest.
        _undeleted.RemoveRange(0, Math.Max(0, _undeleted.Count - MaxUndeleted));
    }
}
