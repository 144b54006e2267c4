using OrleansMl.Contracts;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Work;

// A trashed task's state is nested in an empty one, so the task does not exist for any other method.
internal abstract partial class WorkItemGrain<TState, TSnapshot> : ITrashableGrain
{
    /// <summary>Whether the task has results that exist nowhere else, so that it goes to the trash when it expires.</summary>
    protected virtual bool HoldsOnlyCopy => false;

    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (!Exists)
            return;
        if (!State.Course.IsEnded)
            throw new ConflictException(
                $"{_names.Noun} '{Id}' {PhaseText.WithVerb(State.Course.Phase)}. Delete it after it has ended."
            );

        await DequeueIfCancelledAsync();
        await ReleaseInputsAsync();
        await RowWritten;

        await WriteAsync(new TState { Trashed = State });
        await _services.Catalog.RemoveAsync(_names.CatalogKind, Id, cancellationToken);
        if (await this.GetReminder(ExpiryReminder, cancellationToken) is { } reminder)
            await this.UnregisterReminder(reminder, cancellationToken);

        DeactivateOnIdle();
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        if (State.Trashed is { Course.IsEnded: true } trashed)
        {
            var expiresAt = Now + KeepFor(trashed);
            await ScheduleExpiryAsync(trashed);
            await WriteAsync(
                trashed.With(trashed.Course, trashed.Revision, progress: null, expiresAt)
            );
        }

        await OnActivateAsync(cancellationToken);
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        if (State.Trashed is not { Course.IsEnded: true } trashed)
            return;

        await PurgeRecordsAsync(trashed, cancellationToken);
        await ShardCache.ClearAsync(References, Owner, cancellationToken);
        await References.ReleaseAsync(Owner, cancellationToken);

        if (ReservesIdAfterPurge(trashed))
            await WriteAsync(new TState { Trashed = new TState() });
        else
            await _state.ClearAsync();
    }

    /// <summary>Removes what the task stored outside its state and its own files. Must be idempotent.</summary>
    protected virtual Task PurgeRecordsAsync(TState trashed, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Returns whether no other task may have this one's ID after it is purged.</summary>
    protected virtual bool ReservesIdAfterPurge(TState trashed) => false;

    /// <summary>Throws if the ID belongs to a deleted task.</summary>
    protected void RequireUnusedId()
    {
        if (State.Trashed is { } trashed)
            throw new ConflictException(
                trashed.Course.IsEnded
                    ? $"{_names.Noun} '{Id}' is in the trash. Restore or purge it with 'oml trash', or choose another ID."
                    : $"{_names.Noun} '{Id}' was deleted, and its ID cannot be used again. Choose another ID."
            );
    }

    private async Task ExpireToTrashAsync()
    {
        try
        {
            // A restore pins what this author deleted.
            await ServiceProvider.MoveToTrashAsync(
                ResourceRefs.OfHolder(Owner)!,
                DeletionSweep.Rule
            );
        }
        catch (ConflictException)
        {
            // A running task still needs the results. The reminder's next tick tries again.
        }
    }

    private Task<bool> IsPinnedAsync() =>
        _services.Catalog.IsPinnedAsync(ResourceRefs.OfHolder(Owner)!, CancellationToken.None);
}
