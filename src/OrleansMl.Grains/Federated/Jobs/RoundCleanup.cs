using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Privacy;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Stores a finished round's record and deletes the data that only that round needed. All methods are idempotent.</summary>
internal sealed class RoundCleanup(
    IRoundHistory history,
    IUpdateLedger ledger,
    ISecureMessages messages,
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
        if (state.Dropped.Count > 0)
            await references.RemoveAsync(Owner(job), state.Dropped, cancellationToken);
        if (state.LastRound is not { } record)
            return;

        await history.PutAsync(job, record, cancellationToken);
        if (record.Phase is RoundPhase.Done)
            await ledger.CountAsync(job, record.Round, DeviceRho(record), cancellationToken);
        else
            // The round may have been abandoned while open. Fence it, so that no further update is acknowledged.
            for (var leaf = 0; leaf < state.LastLeaves; leaf++)
                await ledger.FenceAsync(job, record.Round, leaf, cancellationToken);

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

    /// <summary>
    /// Returns the round's privacy cost per device, from the round's own noise level, since the job's may have changed.
    /// </summary>
    private static double DeviceRho(RoundRecord record) =>
        record.Result?.Privacy is { Charges: [.., var last] } ? DeviceBudget.Rho(last.Noise) : 0;

    /// <summary>Deletes the updates of a job that ended so long ago that no device will retry.</summary>
    public Task ForgetAsync(string job) =>
        ledger.ForgetAsync(job, int.MaxValue, contentOnly: false, CancellationToken.None);
}
