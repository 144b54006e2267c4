using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Tests.Fleets;

/// <summary>
/// A job on one silo, on a virtual clock. The cluster's own code draws the cohorts, plans the rounds and their timetable, admits and
/// paces the devices, extends deadlines and charges the privacy budget. Updates are only counted, and aggregating them takes a fixed time.
/// </summary>
internal sealed class VirtualJob
{
    private const double AggregationSeconds = 5;

    private static readonly ArtifactId Weights = ArtifactId.Of("weights"u8);

    private readonly VirtualClock _clock;
    private readonly DeviceSelector _selector;
    private readonly RoundOpener _opener;
    private readonly RoundProgress _progress;
    private readonly SortedSet<long> _contributors = [];
    private FederatedJobState _state;
    private long _revision;

    /// <param name="settings">The job's YAML, without its name and model.</param>
    public VirtualJob(string settings, IDeviceRegistry devices, VirtualClock clock)
    {
        var options = new FederatedOptions();
        var start = new ModelVersionId("start", 1);
        var spec = FederatedSubmission
            .Read($"name: fleet\nmodel: {{ start: start }}\nseed: 1\n{settings}")
            .Resolve(start, null, "");

        _clock = clock;
        _selector = new(clock, new TrafficRandom(1), Options.Create(options.Devices));
        _opener = new(
            spec.Name,
            new CohortDraws(devices, ProjectTable.Empty),
            () => 1,
            options,
            clock,
            NullLogger.Instance
        );
        _progress = new(clock);
        _state = new()
        {
            Spec = FederatedPlanner.FindNoise(spec),
            Bases = [Weights],
            Start = new()
            {
                Start = start,
                Base = Weights,
                BaseBytes = 4,
                Layout = Weights,
                Model = new() { Tensors = [] },
                Elements = 1,
            },
        };
    }

    /// <summary>When <see cref="AdvanceAsync"/> is due, in the clock's seconds.</summary>
    public double DueAt { get; private set; }

    public List<RoundRecord> Rounds { get; } = [];

    public double Epsilon => _state.Privacy?.Epsilon ?? 0;

    public SelectionResult CheckIn(long device) =>
        _selector.CheckIn(
            new(
                new DeviceClaims(device, 1, DateTimeOffset.MaxValue),
                "fleet",
                DeviceCapabilities.None
            )
        );

    /// <summary>Returns the seconds that the device is told to sleep, or null if its update is accepted.</summary>
    public double? Submit(long device, int round)
    {
        var task = new TaskClaims("fleet", round, round, device, DateTimeOffset.MaxValue);
        if (
            !_state.IsIn(RoundPhase.Open)
            || _state.Round!.Round != round
            || _progress.IsFull(_state.Round)
        )
            return _selector.GetRetryDelay(task).TotalSeconds;

        _contributors.Add(device);
        _selector.Finish(task, new AcceptedUpdate(Weights, round));
        _progress.Count(0, _contributors.Count);
        if (_progress.IsFull(_state.Round))
            DueAt = _clock.Seconds;
        return null;
    }

    /// <summary>Opens, seals or ends a round.</summary>
    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        if (_state.Round is not null && _state.IsIn(RoundPhase.Open))
            SealOrExtend();
        else if (_state.IsIn(RoundPhase.Sealing))
            await EndAsync(cancellationToken);
        else
            await OpenAsync(cancellationToken);
    }

    private async Task OpenAsync(CancellationToken cancellationToken)
    {
        _state = await _opener.OpenAsync(_state, cancellationToken);
        if (_state.OpenAt is { } retry)
        {
            DueAt = VirtualClock.SecondsOf(retry);
            return;
        }

        _progress.Reset();
        _contributors.Clear();
        Offer();
    }

    private void SealOrExtend()
    {
        if (
            !_progress.IsFull(_state.Round!)
            && _progress.TryExtend(_state, _selector.Report()[0].Devices)
        )
        {
            Offer();
            return;
        }

        _selector.Apply(new OfferBook { Revision = ++_revision, Offers = [] });
        _state = _state with
        {
            RoundPhase = RoundPhase.Sealing,
            Leaves = [new() { Leaf = 0, Updates = _contributors.Count }],
        };
        DueAt = _clock.Seconds + AggregationSeconds;
    }

    private async Task EndAsync(CancellationToken cancellationToken)
    {
        var (plan, spec) = (_state.Round!, _state.Spec!);
        var hasQuorum = _contributors.Count >= plan.Quorum;
        var record = new RoundRecord
        {
            Round = plan.Round,
            Phase = hasQuorum ? RoundPhase.Done : RoundPhase.Failed,
            Accepted = _contributors.Count,
            OpenedAt = plan.OpenedAt,
            EndedAt = _clock.GetUtcNow(),
        };
        Rounds.Add(record);

        if (record.Phase is RoundPhase.Failed)
            _state = await RoundAccounting.FailAsync(_state, record);
        else
        {
            var spent = spec.Privacy is null
                ? null
                : await RoundAccounting.SpendAsync(_state, cancellationToken);
            var result = new CombinedRound
            {
                Updates = record.Accepted,
                Base = Weights,
                Privacy = spent,
            };
            _state = RoundDecisions.Succeed(_state, record with { Result = result }, keepBases: 1);
            if (RoundDecisions.TracksContributors(_state))
                _state = RoundDecisions.AddContributors(
                    _state,
                    DeviceNumbers.Pack([.. _contributors])
                );
        }
        DueAt = VirtualClock.SecondsOf(_state.OpenAt!.Value);
    }

    private void Offer()
    {
        var offer = _progress.CreateOffer(_state);
        _selector.Apply(
            new OfferBook
            {
                Revision = ++_revision,
                Offers = [new() { Offer = offer, Share = offer.Round.Target }],
            }
        );
        DueAt = VirtualClock.SecondsOf(offer.Round.Deadline);
    }
}
