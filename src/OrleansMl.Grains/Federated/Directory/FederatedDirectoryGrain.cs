using OrleansMl.Contracts;
using OrleansMl.Core.Federated;
using OrleansMl.Services.Federated.Selection;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Federated.Directory;

/// <summary>
/// The open rounds of all jobs, in memory. One that begins anew has lost nothing for long: jobs publish every two seconds, and silos
/// keep their last book and tell what they accepted.
/// </summary>
[GrainType("federated-directory")]
internal sealed class FederatedDirectoryGrain(LongPoll polls, TimeProvider time)
    : Grain,
        IFederatedDirectoryGrain
{
    // A job of a dead silo goes on within a minute; until then its round is as good as open.
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(2);

    // Two of the jobs' periods, and some.
    private static readonly TimeSpan GatherFor = TimeSpan.FromSeconds(5);

    // Two waits without a word.
    private static readonly TimeSpan SiloGoneAfter = TimeSpan.FromSeconds(40);
    private readonly Dictionary<string, OpenOffer> _offers = [];
    private readonly Dictionary<string, SiloView> _silos = [];
    private readonly TaskCompletionSource _never = new();
    private long _revision;
    private DateTimeOffset _begunAt;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _begunAt = time.GetUtcNow();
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
        var changed = false;
        if (offer is null)
            changed = _offers.Remove(job);
        else if (known is null || known.Offer.Round.Round != offer.Round.Round)
        {
            _offers[job] = known = new OpenOffer(offer);
            changed = true;
        }
        else if (known.Offer.Round.Deadline != offer.Round.Deadline)
        {
            known.Offer = offer;
            changed = true;
        }
        if (known is not null)
            known.PublishedAt = now;
        foreach (var (name, old) in _offers)
            if (now - old.PublishedAt > ForgetAfter)
                changed |= _offers.Remove(name);
        if (changed)
            foreach (var silo in _silos.Keys)
                Change(silo);
        return Task.FromResult(known?.Shares.Admitted ?? 0);
    }

    public async Task<OfferBook> WaitAsync(
        SelectorReport report,
        CancellationToken cancellationToken
    )
    {
        var silo = report.Silo;
        if (report.Seen > 0 && _begunAt + GatherFor - time.GetUtcNow() is { Ticks: > 0 } left)
        {
            // Its last book is better than one for which not every job has told yet.
            await polls.WaitAsync(_never.Task, left, cancellationToken);
            if (polls.IsOver)
                throw new UnavailableException(
                    "The directory of open rounds is moving to another silo; try again."
                );
        }
        if (!_silos.TryGetValue(silo, out var view))
        {
            _silos[silo] = view = new SiloView();
            _revision = Math.Max(_revision, report.Seen);
            Change(silo);
        }
        view.SeenAt = time.GetUtcNow();
        foreach (var (name, other) in _silos)
            if (view.SeenAt - other.SeenAt > SiloGoneAfter)
                _silos.Remove(name);
        Take(report);
        // A silo has one call at a time: a newer one ends the older.
        view.Changed.TrySetResult();
        view.Changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (view.Revision <= report.Seen)
            // Without a change: the book as it is, then.
            await polls.WaitAsync(view.Changed.Task, LongPoll.Longest, cancellationToken);
        return Book(silo);
    }

    private void Take(SelectorReport report)
    {
        foreach (var told in report.Admitted)
            if (
                _offers.GetValueOrDefault(told.Job) is { } open
                && open.Offer.Round.Round == told.Round
            )
                foreach (
                    var silo in open.Shares.Report(
                        report.Silo,
                        told.Devices,
                        told.Refused,
                        _silos.Count
                    )
                )
                    // Where devices were drawn, shares only count them.
                    if (open.IsShared)
                        Change(silo);
    }

    private OfferBook Book(string silo)
    {
        foreach (var open in _offers.Values)
            if (open.IsShared)
                open.Shares.Join(silo, Math.Max(1, _silos.Count));
        return new OfferBook
        {
            Revision = _revision,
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

    private void Change(string silo)
    {
        if (!_silos.TryGetValue(silo, out var view))
            return;
        view.Revision = ++_revision;
        view.Changed.TrySetResult();
    }

    private sealed class SiloView
    {
        /// <summary>Of the newest book that differs from the one before.</summary>
        public long Revision { get; set; }

        public DateTimeOffset SeenAt { get; set; }

        public TaskCompletionSource Changed { get; set; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
