using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Updates;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>Offers the open round to devices, follows its updates in the ledger, and seals its leaves.</summary>
internal sealed class RoundCollector(
    string job,
    RoundProgress progress,
    OfferPublisher offers,
    IUpdateLedger ledger,
    IJobCalls calls,
    IClusterMembershipService membership,
    TimeProvider time,
    ILogger logger
)
{
    private bool _opened;
    private bool _needsRecount;
    private ClusterMembershipSnapshot? _recountMembership;

    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Takes over the stored round in a new activation.</summary>
    public void Recover(FederatedJobState state)
    {
        _needsRecount = state.IsIn(RoundPhase.Open);
        progress.Recover(isOpen: _needsRecount);

        // The directory may still offer a round from the previous activation.
        if (!_needsRecount)
            offers.Publish(
                state.IsBuffered() && state.IsClosing() ? progress.CreateOffer(state) : null
            );
    }

    public void Reset()
    {
        _opened = false;
        _needsRecount = false;
        progress.Reset();
    }

    public void PublishOffer(FederatedJobState state) =>
        offers.Publish(progress.CreateOffer(state));

    public void WithdrawOffer() => offers.Publish(null);

    /// <summary>Opens the round to devices and updates. Returns true once it must be sealed, because it is full or overdue.</summary>
    public async Task<bool> CollectAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var plan = state.Round!;
        if (!_opened)
        {
            await CallDatabaseAsync(state, () =>
                ledger.OpenAsync(job, plan.Round, plan.Leaves, cancellationToken)
            );
            _opened = true;
            PublishOffer(state);
        }

        if (_needsRecount)
        {
            await CallDatabaseAsync(state, () => RecountAsync(plan, cancellationToken));
            _needsRecount = false;
        }

        if (progress.IsFull(plan))
            return true;
        if (!progress.IsProbeDue(state))
            return false;

        await CallDatabaseAsync(state, () =>
            ledger.FindSealedAsync(job, plan.Round, cancellationToken)
        );
        if (plan.Plan.Secure is not null)
            for (var leaf = 0; leaf < plan.Leaves; leaf++)
                _ = calls.Leaf(plan.Round, leaf).ContinueAsync();

        // A leaf on a failed silo may have accepted updates that it never reported.
        if (!ReferenceEquals(_recountMembership, membership.CurrentSnapshot))
            await CallDatabaseAsync(state, () => RecountAsync(plan, cancellationToken));

        // Keep the round open until its deadline; secure aggregation has further steps even after all updates arrived.
        if (!progress.IsOverdue(state))
            return false;
        if (!progress.TryExtend(state, offers.Selected))
            return true;

        PublishOffer(state);
        return false;
    }

    /// <summary>Calls the database and extends the round's deadline by any outage, during which no update could be accepted.</summary>
    public async Task CallDatabaseAsync(FederatedJobState state, Func<Task> call)
    {
        var began = Now;
        try
        {
            await call();
        }
        catch
        {
            progress.RecordDatabaseFailure();
            throw;
        }

        if (progress.RecordDatabaseSuccess(began) && _opened)
            PublishOffer(state);
    }

    public void SealLeaves(RoundPlan plan)
    {
        for (var leaf = 0; leaf < plan.Leaves; leaf++)
            if (!progress.IsSealed(leaf))
                _ = SealLeafAsync(calls.Leaf(plan.Round, leaf));
    }

    /// <summary>Returns the packed numbers of the devices whose updates were accepted in a sealed round.</summary>
    public async Task<ReadOnlyMemory<byte>> FindDevicesAsync(
        RoundPlan plan,
        CancellationToken cancellationToken
    )
    {
        // A device can appear twice in a buffered round.
        SortedSet<long> devices = [];
        for (var leaf = 0; leaf < plan.Leaves; leaf++)
            await foreach (
                var row in ledger.ReadAsync(
                    job,
                    plan.Round,
                    leaf,
                    withData: false,
                    cancellationToken
                )
            )
                devices.Add(row.Device);
        return DeviceNumbers.Pack([.. devices]);
    }

    /// <summary>Creates the history record of the round that ends now, and emits its metrics.</summary>
    public RoundRecord RecordRound(FederatedJobState state, RoundPhase phase, string? error)
    {
        var plan = state.Round!;
        var accepted =
            state.Leaves.Count > 0 ? state.Leaves.Sum(leaf => leaf.Updates) : progress.Accepted;

        FederatedTelemetry.Rounds.Add(1, GrainTelemetry.Tag("outcome", phase));
        FederatedTelemetry.Updates.Add(accepted);
        FederatedTelemetry.RoundSeconds.Record((Now - plan.OpenedAt).TotalSeconds);

        var steps = progress.DeviceReports.Steps(offers.Selected, accepted, state.Leaves);
        return new RoundRecord
        {
            Round = plan.Round,
            Phase = phase,
            Selected = steps[RoundSteps.Task],
            Accepted = accepted,
            Refused = progress.DeviceReports.Refused,
            Declined = progress.DeviceReports.Declined,
            SkippedExamples = SkippedExamples.Of(state.Leaves),
            FlaggedExamples = FlaggedExamples.Of(state.Leaves),
            Steps = steps,
            BytesDown = progress.DeviceReports.BytesDown,
            BytesUp = progress.DeviceReports.BytesUp,
            OpenedAt = plan.OpenedAt,
            SealedAt = state.SealedAt ?? Now,
            EndedAt = Now,
            Error = error,
            Measured = MeasurementPlans.NameOf(plan.Plan.Measure),
        };
    }

    /// <summary>Recounts updates from the ledger, since reports to an earlier activation or from failed leaves are lost.</summary>
    private async Task RecountAsync(RoundPlan plan, CancellationToken cancellationToken)
    {
        var silos = membership.CurrentSnapshot;
        for (var leaf = 0; leaf < plan.Leaves; leaf++)
        {
            var count = 0;
            await foreach (
                var _ in ledger.ReadAsync(job, plan.Round, leaf, withData: false, cancellationToken)
            )
                count++;
            progress.Count(leaf, count);
        }

        _recountMembership = silos;
    }

    private async Task SealLeafAsync(IRoundLeafGrain leaf)
    {
        try
        {
            await leaf.SealAsync(CancellationToken.None);
        }
        catch (Exception error)
        {
            logger.LogSealFailed(error, leaf.GetPrimaryKeyString());
        }
    }
}
