using OrleansMl.Contracts;
using OrleansMl.Federated.Core;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Selection;

/// <summary>
/// Tracks the open rounds of all jobs in memory. A new activation recovers quickly: jobs republish every two seconds,
/// and silos keep their last offer book and report the devices that they admitted.
/// </summary>
[GrainType("federated-directory")]
internal sealed class FederatedDirectoryGrain(LongPoll polls, TimeProvider time)
    : Grain,
        IFederatedDirectoryGrain
{
    // A job on a failed silo resumes within a minute, so its round stays on offer meanwhile.
    private static readonly TimeSpan OfferTimeout = TimeSpan.FromMinutes(2);

    // Two publishing periods of a job, plus a margin.
    private static readonly TimeSpan WarmUpPeriod = TimeSpan.FromSeconds(5);

    // Two long polls without contact.
    private static readonly TimeSpan SiloTimeout = TimeSpan.FromSeconds(40);
    private readonly Dictionary<string, OpenOffer> _offers = [];
    private readonly Dictionary<string, SiloView> _silos = [];
    private readonly HashSet<string> _knownJobs = [];
    private readonly TaskCompletionSource _never = new();
    private long _revision;
    private DateTimeOffset _activatedAt;

    // A job that failed together with the previous activation may not have published its round again.
    private bool IsIncomplete => time.GetUtcNow() - _activatedAt <= OfferTimeout;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _activatedAt = time.GetUtcNow();
        return Task.CompletedTask;
    }

    public Task<int> PublishAsync(
        string job,
        RoundOffer? offer,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var known = _offers.GetValueOrDefault(job);
        var changed = IsIncomplete && _knownJobs.Add(job);
        if (offer is null)
            changed |= _offers.Remove(job);
        else if (known is null || known.Offer.Round.Round != offer.Round.Round)
        {
            known = new OpenOffer(offer);
            _offers[job] = known;
            changed = true;
        }
        else if (
            known.Offer.Round.Deadline != offer.Round.Deadline
            || !known.Offer.HasSameLabelSets(offer)
        )
        {
            known.Offer = offer;
            changed = true;
        }

        if (known is not null)
            known.PublishedAt = now;

        foreach (var (name, old) in _offers)
            if (now - old.PublishedAt > OfferTimeout)
                changed |= _offers.Remove(name);

        if (changed)
            foreach (var silo in _silos.Keys)
                NotifySilo(silo);
        return Task.FromResult(known?.Shares.Admitted ?? 0);
    }

    public async Task<OfferBook> WaitAsync(
        SelectorReport report,
        CancellationToken cancellationToken
    )
    {
        var silo = report.Silo;
        if (
            report.Seen > 0
            && _activatedAt + WarmUpPeriod - time.GetUtcNow() is { Ticks: > 0 } left
        )
        {
            // Not all jobs have republished yet, so the silo's previous offer book is more complete.
            await polls.WaitAsync(_never.Task, left, cancellationToken);
            if (polls.IsOver)
                throw new UnavailableException(
                    "The list of open federated rounds is temporarily unavailable. Retry the request."
                );
        }

        if (!_silos.TryGetValue(silo, out var view))
        {
            view = new SiloView();
            _silos[silo] = view;
            _revision = Math.Max(_revision, report.Seen);
            NotifySilo(silo);
        }

        view.SeenAt = time.GetUtcNow();
        foreach (var (name, other) in _silos)
            if (view.SeenAt - other.SeenAt > SiloTimeout)
                _silos.Remove(name);

        ApplyReport(report);

        // Each silo has one pending poll: a new call completes the previous one.
        view.Changed.TrySetResult();
        view.Changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (view.Revision <= report.Seen)
            // If nothing changes before the timeout, return the current offer book.
            await polls.WaitAsync(view.Changed.Task, LongPoll.Longest, cancellationToken);
        return CreateOfferBook(silo);
    }

    private void ApplyReport(SelectorReport report)
    {
        foreach (var admitted in report.Admitted)
        {
            if (
                _offers.GetValueOrDefault(admitted.Job) is not { } open
                || open.Offer.Round.Round != admitted.Round
            )
                continue;

            var changedSilos = open.Shares.Report(
                report.Silo,
                admitted.Devices,
                admitted.Refused,
                _silos.Count,
                DeviceNumbers.Unpack(admitted.Numbers.Span)
            );

            // For a sampled cohort, quotas only count devices and do not affect the offer books.
            if (!open.IsShared)
                continue;
            foreach (var silo in changedSilos)
                NotifySilo(silo);
        }
    }

    private OfferBook CreateOfferBook(string silo)
    {
        foreach (var open in _offers.Values)
            if (open.IsShared)
                open.Shares.Join(silo, Math.Max(1, _silos.Count));

        return new OfferBook
        {
            Revision = _revision,
            KnownJobs = IsIncomplete ? [.. _knownJobs] : null,
            Offers =
            [
                .. _offers.Values.Select(open => new OfferShare
                {
                    Offer = open.Offer,
                    Share = open.IsShared ? open.Shares.Of(silo) : open.Offer.Round.Target,
                }),
            ],
        };
    }

    private void NotifySilo(string silo)
    {
        if (!_silos.TryGetValue(silo, out var view))
            return;
        view.Revision = ++_revision;
        view.Changed.TrySetResult();
    }

    private sealed class SiloView
    {
        /// <summary>The revision at which this silo's offer book last changed.</summary>
        public long Revision { get; set; }

        public DateTimeOffset SeenAt { get; set; }

        public TaskCompletionSource Changed { get; set; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
