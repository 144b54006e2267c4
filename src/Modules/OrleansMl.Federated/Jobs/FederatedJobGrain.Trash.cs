using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Federated.Jobs;

internal sealed partial class FederatedJobGrain : ITrashableGrain
{
    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (_state.Current.Spec is null)
            return;
        if (!RoundTransitions.IsEnded(_state.Current.Phase))
            throw new ConflictException(
                $"Federated job '{Job}' {PhaseText.WithVerb(_state.Current.Phase)}. Delete it after it has ended."
            );

        await _rounds.CompleteCleanupAsync();
        await _services.Cleanup.ForgetAsync(Job);
        if (await this.GetReminder(Reminder, cancellationToken) is { } reminder)
            await this.UnregisterReminder(reminder, cancellationToken);

        StopTimer();
        await _state.CommitAsync(new FederatedJobState { Trashed = _state.Current });
        DeactivateOnIdle();
        await ServiceProvider
            .GetRequiredService<ICatalog>()
            .RemoveAsync(CatalogKinds.FederatedJob, Job, cancellationToken);
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        if (_state.Current.Trashed is not { Spec: not null } trashed)
            return;

        await _state.CommitAsync(trashed);
        await OnActivateAsync(cancellationToken);
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        if (_state.Current.Trashed is not { Spec: not null })
            return;

        await ServiceProvider
            .GetRequiredService<IResourceRows>()
            .PurgeAsync(new(DeletionKinds.FederatedJob, Job), cancellationToken);
        await _services.References.ReleaseAsync(RoundCleanup.Owner(Job), cancellationToken);
        await _state.CommitAsync(new FederatedJobState { Trashed = new() });
    }

    // Devices keep residuals and unsent updates by job and round, and would apply them to a new job with the same name.
    private void RequireUnusedName()
    {
        if (_state.Current.Trashed is not null)
            throw new ConflictException(
                $"Federated job '{Job}' was deleted. Its name cannot be used again, because devices remember it. Choose another name."
            );
    }
}
