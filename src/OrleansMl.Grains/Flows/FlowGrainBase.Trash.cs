using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Flows;

internal abstract partial class FlowGrainBase : ITrashableGrain
{
    public Task DeleteAsync(CancellationToken cancellationToken) =>
        ServiceProvider.MoveToTrashAsync(new(_noun, Name));

    public virtual async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (!Exists)
            return;

        await CommitAsync(new FlowState { Trashed = State });
        await _services.Catalog.RemoveAsync(_catalogKind, Name, cancellationToken);
        await ScheduleWakeUpAsync();
    }

    public virtual async Task RestoreAsync(
        int? version,
        string by,
        CancellationToken cancellationToken
    )
    {
        // The times that passed in the trash are skipped, like those of a pause. Only a caller who may run code can resume a flow that does.
        if (State.Trashed is { } trashed)
            await CommitAsync(
                trashed with
                {
                    Cursor = Now,
                    IsPaused = trashed.IsPaused || trashed.CodeOwner is not null,
                }
            );

        await ScheduleWakeUpAsync();
    }

    public virtual Task PurgeAsync(int? version, CancellationToken cancellationToken) =>
        State.Trashed is null ? Task.CompletedTask : _state.ClearAsync();
}
