using Microsoft.Extensions.Options;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Federated.Selection;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Federated.Updates;

namespace OrleansMl.Services.Federated.Selection;

/// <summary>
/// Decides on this silo alone which devices get work: a check-in costs a look into the book that the cluster last sent, and no call,
/// write or lock. Thread-safe.
/// </summary>
public sealed class DeviceSelector : IOfferSink
{
    private const string NoRound = "No job has an open round.";
    private const string NoSuchRound = "The job has no open round.";
    private const string NotEligible =
        "This device is not eligible for any open round: it lacks the required labels or capabilities, was not sampled, or must still wait after its last round.";
    private const string Finished = "The device has already taken part in the open round.";
    private const string Full = "The open round has enough devices.";

    private readonly TimeProvider _time;
    private readonly ITrafficRandom _random;
    private readonly double _idleSeconds;
    private readonly double _leastSeconds;
    private readonly WaitingDevices _waiting;
    private readonly Lock _applying = new();
    private SelectorBook _book = SelectorBook.Empty;
    private TaskCompletionSource _shortage = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    /// <summary>Makes one that knows of no round yet.</summary>
    public DeviceSelector(TimeProvider time, ITrafficRandom random, IOptions<DeviceOptions> options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _time = time;
        _random = random;
        _idleSeconds = options.Value.IdleSeconds;
        // Who comes back when told to is never too fast.
        _leastSeconds =
            options.Value.CheckInsPerSecond > 0 ? 1 / options.Value.CheckInsPerSecond : 0;
        _waiting = new WaitingDevices(ask => CheckIn(ask), time, options.Value.MaxWaiting);
    }

    /// <summary>Devices that wait for work.</summary>
    public int Waiting => _waiting.Count;

    private SelectorBook Book => Volatile.Read(ref _book);

    /// <inheritdoc/>
    public void Apply(OfferBook book)
    {
        ArgumentNullException.ThrowIfNull(book);
        lock (_applying)
        {
            if (book.Revision < Book.Revision)
                return;
            Volatile.Write(ref _book, Book.With(book, _time.GetUtcNow()));
        }
        _waiting.Wake();
    }

    /// <inheritdoc/>
    public IReadOnlyList<RoundAdmissions> Report()
    {
        // First: a shortage from here on ends the next wait.
        if (Volatile.Read(ref _shortage).Task.IsCompleted)
            Volatile.Write(
                ref _shortage,
                new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
            );
        return
        [
            .. Book.Open.Select(round => new RoundAdmissions
            {
                Job = round.Plan.Job,
                Round = round.Plan.Round,
                Devices = round.Admitted,
                Refused = round.IsShort,
            }),
        ];
    }

    /// <inheritdoc/>
    public Task WaitForShortageAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _shortage).Task.WaitAsync(cancellationToken);

    /// <summary>Gives a device work, or says when to ask again. A device that has a task and sent no update gets the same again.</summary>
    public SelectorAnswer CheckIn(in DeviceRequest ask)
    {
        var book = Book;
        OpenRound? best = null;
        var isEligible = false;
        var isFinished = false;
        var isOffered = false;
        for (var i = 0; i < book.Open.Count; i++)
        {
            var round = book.Open[i];
            if (ask.Job is not null && ask.Job != round.Plan.Job)
                continue;
            isOffered = true;
            best ??= round;
            if (!round.IsEligible(ask))
                continue;
            if (round.AcceptedOf(ask.Device.Number) is not null)
            {
                isFinished = true;
                continue;
            }
            // Who may help several jobs helps the one that lacks most.
            if (!isEligible || round.Fullness < best.Fullness)
                best = round;
            isEligible = true;
        }
        if (!isOffered)
            return Idle(book, ask.Job);
        if (!isEligible)
            return ComeBack(best!, isFinished ? Finished : NotEligible);
        if (best!.TryAdmit(ask.Device.Number, out var isShortage))
            return new SelectorAnswer(best.Plan, 0, "");
        if (isShortage)
            Volatile.Read(ref _shortage).TrySetResult();
        return ComeBack(best, Full);
    }

    /// <summary>As <see cref="CheckIn"/>, and where there is no work waits for some, unless as many devices wait as may.</summary>
    /// <param name="ask">The device.</param>
    /// <param name="longest">How long it waits.</param>
    /// <param name="cancellationToken">The device went away.</param>
    public ValueTask<SelectorAnswer> WaitAsync(
        DeviceRequest ask,
        TimeSpan longest,
        CancellationToken cancellationToken
    )
    {
        var answer = CheckIn(ask);
        return answer.IsAccepted || longest <= TimeSpan.Zero
            ? new(answer)
            : new(_waiting.WaitAsync(ask, longest, cancellationToken));
    }

    /// <summary>A round that this silo knows, open or closed lately.</summary>
    public RoundPlan? Find(string job, int round) => Book.Find(job, round)?.Plan;

    /// <summary>How a task stands.</summary>
    public TaskStanding Judge(in TaskClaims task)
    {
        var book = Book;
        if (SelectorBook.Newest(book.Open, task.Job) is { } open)
        {
            var offer = open.Offer;
            if (task.Round > open.Plan.Round)
                return TaskStanding.Unknown;
            return task.Round >= offer.Oldest || task.Round == open.Plan.Round ? TaskStanding.Open
                : offer.Oldest < open.Plan.Round ? TaskStanding.Outdated
                : TaskStanding.Closed;
        }
        // Buffered rounds follow each other at once: the next one may take it.
        return
            SelectorBook.Newest(book.Closed, task.Job) is { } closed
            && task.Round <= closed.Plan.Round
            && closed.Offer.Oldest >= closed.Plan.Round
            ? TaskStanding.Closed
            : TaskStanding.Unknown;
    }

    /// <summary>How long a device whose work of a task didn't count stays away: until the job's next round opens.</summary>
    public TimeSpan WaitAfter(in TaskClaims task)
    {
        var book = Book;
        var open = SelectorBook.Newest(book.Open, task.Job);
        var answer =
            open is null ? Idle(book, task.Job)
            : open.Plan.Round > task.Round ? new SelectorAnswer(null, _leastSeconds, "")
            : ComeBack(open, "");
        return TimeSpan.FromSeconds(answer.RetryAfterSeconds);
    }

    /// <summary>Notes that a device's update counts: it gets no other task of this round here.</summary>
    public void Finish(in TaskClaims task, AcceptedUpdate update)
    {
        ArgumentNullException.ThrowIfNull(update);
        Book.Find(task.Job, task.Round)?.Finish(task.Device, update);
    }

    /// <summary>What of a task was accepted by way of this silo; null: nothing, as far as it knows.</summary>
    public AcceptedUpdate? AcceptedOf(in TaskClaims task) =>
        Book.Find(task.Job, task.Round)?.AcceptedOf(task.Device);

    private SelectorAnswer ComeBack(OpenRound round, string reason)
    {
        var (offer, plan) = (round.Offer, round.Plan);
        var now = _time.GetUtcNow();
        var since = (now - (round.ClosedAt ?? plan.OpenedAt)).TotalSeconds;
        // The next opening is due when the usual time is over. What has no usual time, or is late, may last as long again as it did.
        var usual = round.ClosedAt is null ? offer.PeriodSeconds : 0;
        var seconds = Pacing.ComeBackSeconds(
            offer.Population,
            plan.Target,
            offer.PeriodSeconds > 0
                ? offer.PeriodSeconds
                : (plan.Deadline - plan.OpenedAt).TotalSeconds,
            Math.Abs(usual - since),
            _random.NextUnit()
        );
        return new SelectorAnswer(null, Math.Max(_leastSeconds, seconds), reason);
    }

    // Between two rounds there is no offer for a moment: devices are asked back sooner than when there is no job, and ever later.
    private SelectorAnswer Idle(SelectorBook book, string? job)
    {
        var last =
            job is not null ? SelectorBook.Newest(book.Closed, job)
            : book.Closed.Count > 0 ? book.Closed[0]
            : null;
        var reason = job is null ? NoRound : NoSuchRound;
        var idle = Pacing.IdleSeconds(_idleSeconds, _random.NextUnit());
        if (last is null)
            return new SelectorAnswer(null, idle, reason);
        var soon = ComeBack(last, reason);
        // A crowd stays spread out, whether the job goes on or not.
        return
            soon.RetryAfterSeconds < idle || Pacing.IsCrowd(last.Offer.Population, last.Plan.Target)
            ? soon
            : new SelectorAnswer(null, idle, reason);
    }
}
