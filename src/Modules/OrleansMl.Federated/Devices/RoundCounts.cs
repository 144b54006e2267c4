using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Rounds;

namespace OrleansMl.Federated.Devices;

/// <summary>
/// Counts devices and rejected updates per open round at this silo's gateway, and reports to the jobs at most once a second. Reports are
/// cumulative and resent with each update of the open rounds, so a job whose grain moved recovers them within seconds. Thread-safe.
/// </summary>
internal sealed class RoundCounts : IStepCounts, IDisposable
{
    private readonly IGrainFactory _grains;
    private readonly ILocalSiloDetails _silo;
    private readonly DeviceNotes _notes;
    private readonly DelayedFlush _flush;
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Job, int Round), Counters> _counters = [];

    public RoundCounts(
        IGrainFactory grains,
        ILocalSiloDetails silo,
        DeviceNotes notes,
        TimeProvider time
    )
    {
        _grains = grains;
        _silo = silo;
        _notes = notes;
        _flush = new DelayedFlush(time, () => Report(all: false));
    }

    /// <inheritdoc/>
    public void Reached(string job, int round, string step) =>
        Change(job, round, counters => Add(counters.Steps, step));

    /// <inheritdoc/>
    public void RecordTransfer(string job, int round, long device, long down, long up)
    {
        _notes.RecordTransfer(device, down, up);
        Change(job, round, counters =>
        {
            counters.BytesDown += down;
            counters.BytesUp += up;
        });
    }

    /// <inheritdoc/>
    public void RecordContact(long device) => _notes.RecordContact(device);

    /// <inheritdoc/>
    public void Declined(string job, int round, string requirement) =>
        Change(job, round, counters =>
            Add(counters.Declined, ReportedNames.Choose(requirement, counters.Declined))
        );

    /// <summary>Counts a rejected update.</summary>
    /// <param name="reason">One of <see cref="UpdateRefusals"/>.</param>
    public void Rejected(string job, int round, string reason) =>
        Change(job, round, counters => Add(counters.Refused, reason));

    /// <summary>Flushes all counts, so that a closed round's counts arrive before its record is written, then drops closed rounds.</summary>
    /// <param name="book">The rounds that are open.</param>
    public void FlushAndPrune(OfferBook book)
    {
        Report(all: true);
        var open = book.Offers.Select(static share =>
            (share.Offer.Round.Job, share.Offer.Round.Round)
        );
        lock (_gate)
            foreach (
                var closed in _counters
                    .Keys.Except(open)
                    .Where(key => book.Covers(key.Job))
                    .ToList()
            )
                _counters.Remove(closed);
    }

    public void Dispose() => _flush.Dispose();

    private static void Add(Dictionary<string, int> counts, string name) =>
        counts[name] = counts.GetValueOrDefault(name) + 1;

    private void Change(string job, int round, Action<Counters> change)
    {
        lock (_gate)
        {
            if (!_counters.TryGetValue((job, round), out var counters))
            {
                counters = new Counters();
                _counters.Add((job, round), counters);
            }
            change(counters);
            counters.Changed = true;
            _flush.Request();
        }
    }

    private void Report(bool all)
    {
        List<(string Job, int Round, DeviceCounts Counts)> reports = [];
        lock (_gate)
        {
            foreach (var ((job, round), counters) in _counters)
            {
                if (!all && !counters.Changed)
                    continue;
                counters.Changed = false;
                reports.Add(
                    (
                        job,
                        round,
                        new DeviceCounts
                        {
                            Steps = new Dictionary<string, int>(counters.Steps),
                            Refused = new Dictionary<string, int>(counters.Refused),
                            Declined = new Dictionary<string, int>(counters.Declined),
                            BytesDown = counters.BytesDown,
                            BytesUp = counters.BytesUp,
                        }
                    )
                );
            }
        }
        var from = _silo.SiloAddress.ToParsableString();
        foreach (var (job, round, counts) in reports)
            _ = _grains.GetGrain<IFederatedRounds>(job).CountDevicesAsync(round, from, counts);
    }

    private sealed class Counters
    {
        public Dictionary<string, int> Steps { get; } = [];

        public Dictionary<string, int> Refused { get; } = [];

        public Dictionary<string, int> Declined { get; } = [];

        public long BytesDown { get; set; }

        public long BytesUp { get; set; }

        public bool Changed { get; set; }
    }
}
