using OrleansMl.Federated.Core;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Jobs;

/// <summary>Follows the registry while a round is open: admits new label sets, and notices when too few devices can take part.</summary>
internal sealed class RoundEligibility(
    IJobHost host,
    CohortDraws draws,
    RoundCollector collector,
    RoundProgress progress,
    TimeProvider time
)
{
    private static readonly TimeSpan LabelPeriod = TimeSpan.FromSeconds(2);

    // Counting reads all devices.
    private static readonly TimeSpan CountPeriod = TimeSpan.FromSeconds(30);

    private int _round;
    private DateTimeOffset _labelsDueAt;
    private DateTimeOffset _countDueAt;

    private DateTimeOffset Now => time.GetUtcNow();

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var plan = host.State.Round!;
        if (plan.Round != _round)
        {
            _round = plan.Round;
            _labelsDueAt = plan.OpenedAt + LabelPeriod;
            _countDueAt = default;
        }

        if (host.State.LabelSets is { } known && Now >= _labelsDueAt)
            await collector.CallDatabaseAsync(host.State, () =>
                AdmitLabelSetsAsync(known, cancellationToken)
            );

        if (Now >= _countDueAt && MayLackDevices(host.State))
            await collector.CallDatabaseAsync(host.State, () => CountAsync(cancellationToken));
    }

    private bool MayLackDevices(FederatedJobState state) =>
        state.Members.IsEmpty
        && progress.Accepted < state.Round!.Quorum
        && (
            progress.IsWaiting
            || (
                state.Earlier.Count > 0
                && DeviceShortage.Predict(state.Spec!, state.Population) is not null
            )
        );

    private async Task AdmitLabelSetsAsync(
        IReadOnlyList<int> known,
        CancellationToken cancellationToken
    )
    {
        var state = host.State;
        var sets = await draws.FindSetsAsync(state.Spec!, cancellationToken);
        _labelsDueAt = Now + LabelPeriod;
        if (sets is null || sets.Count <= known.Count)
            return;

        // A sampled round is weighted by the population that it was drawn from.
        var population = state.Members.IsEmpty
            ? await draws.CountAvailableAsync(state.Spec!, [], cancellationToken)
            : state.Population;
        await host.CommitEligibleAsync(sets, population);
        collector.PublishOffer(host.State);
        _countDueAt = default;
    }

    private async Task CountAsync(CancellationToken cancellationToken)
    {
        var resting = DeviceNumbers.Unpack(RoundPlans.GetExcludedDevices(host.State).Span);
        var spec = RoundDecisions.GetNextRoundSpec(host.State);
        var fitted = await draws.FitAsync(spec, cancellationToken);
        progress.NextQuorum = fitted.Quorum;
        progress.NextAdmitsAll =
            host.State.Round!.Group is not null
            && await HeldOutRound.FindAsync(
                draws,
                host.State,
                progress.DeviceReports.Declined,
                hasFailed: false,
                cancellationToken
            )
                is null;
        progress.Shortage = await DeviceShortage.FindAsync(
            draws,
            spec with
            {
                Cohort = fitted,
            },
            resting,
            cancellationToken
        );
        _countDueAt = Now + CountPeriod;
    }
}
