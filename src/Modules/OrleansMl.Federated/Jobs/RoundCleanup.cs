using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds;

namespace OrleansMl.Federated.Jobs;

/// <summary>Stores a finished round's record and deletes the data that only that round needed. All methods are idempotent.</summary>
internal sealed class RoundCleanup(
    IRoundHistory history,
    IUpdateLedger ledger,
    ISecureMessages messages,
    IDeviceRegistry devices,
    IArtifactReferences references
)
{
    /// <summary>Returns the owner name for artifacts that belong to the whole job.</summary>
    public static string Owner(string job) => $"federated/{job}";

    /// <summary>Cleans up after the state's last round.</summary>
    public async Task CleanUpAsync(FederatedJobState state, int keepRounds)
    {
        var cancellationToken = CancellationToken.None;
        var job = state.Spec!.Name;
        if (JobModels.FindUnneeded(state) is { Count: > 0 } unneeded)
            await references.RemoveAsync(Owner(job), unneeded, cancellationToken);
        if (state.LastRound is { } record)
            await CleanUpRoundAsync(state, record, keepRounds);

        // A silo may have failed after it reserved budgets for a round that then never opened.
        if (state.Spec.Privacy is not null && RoundTransitions.IsEnded(state.Phase))
            await devices.EndReservationsAsync(job, int.MaxValue, refund: true, cancellationToken);
    }

    private async Task CleanUpRoundAsync(
        FederatedJobState state,
        RoundRecord record,
        int keepRounds
    )
    {
        var cancellationToken = CancellationToken.None;
        var job = state.Spec!.Name;
        await history.PutAsync(job, record, cancellationToken);

        // The round may have been abandoned while open. Fence it, so that no further update is acknowledged.
        if (record.Phase is not RoundPhase.Done)
            for (var leaf = 0; leaf < state.LastLeaves; leaf++)
                await ledger.FenceAsync(job, record.Round, leaf, cancellationToken);

        // Charge before refunding, so that other jobs never see less than a device has spent.
        var rho = state.LastCharge?.Rho ?? 0;
        if (record.Phase is RoundPhase.Done || rho > 0)
            await ledger.CountAsync(job, record.Round, rho, cancellationToken);
        if (state.LastCharge is { } charge)
            await devices.EndReservationsAsync(
                job,
                record.Round,
                refund: !charge.KeepsReservations,
                cancellationToken
            );

        if (state.Spec.Secure is not null)
            await messages.ForgetAsync(job, record.Round + 1, cancellationToken);
        await references.ReleaseAsync($"{Owner(job)}/{record.Round}", cancellationToken);
        await ledger.ForgetAsync(job, record.Round + 1, contentOnly: true, cancellationToken);
        if (record.Round > keepRounds)
            await ledger.ForgetAsync(
                job,
                record.Round + 1 - keepRounds,
                contentOnly: false,
                cancellationToken
            );
    }

    /// <summary>Deletes the updates of a job that ended so long ago that no device will retry.</summary>
    public Task ForgetAsync(string job) =>
        ledger.ForgetAsync(job, int.MaxValue, contentOnly: false, CancellationToken.None);
}
