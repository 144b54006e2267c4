using Microsoft.Extensions.Options;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Selection;

/// <summary>
/// Selects devices for federated rounds locally on this silo. A check-in only reads the latest snapshot of open rounds, with no
/// remote call, storage write or lock. Thread-safe.
/// </summary>
public sealed class DeviceSelector : IOfferSink, IDatabaseCache
{
    private const string NoRound = "No job has an open round.";
    private const string NoSuchRound = "The job has no open round.";
    private const string NotEligible =
        "This device is not eligible for any open round. It may lack the required labels, or it may not have been sampled. It may also have taken part in another round too recently.";
    private const string Finished = "The device has already taken part in the open round.";
    private const string Reserve =
        "The device is a reserve for the open round, and may get the place of an absent device.";
    private const string Full = "The open round has enough devices.";

    // The directory grants quota within this time, and says nothing if the round is full.
    private static readonly TimeSpan QuotaDelay = TimeSpan.FromSeconds(2);

    // A timer can fire just before the clock has reached its time.
    private static readonly TimeSpan TimerMargin = TimeSpan.FromMilliseconds(20);

    private readonly TimeProvider _time;
    private readonly ITrafficRandom _random;
    private readonly double _idleSeconds;
    private readonly double _minRetrySeconds;
    private readonly int _maxWaiting;
    private readonly WaitingDevices _waiting;
    private readonly Lock _applyLock = new();
    private long _quotaDueTicks;
    private SelectorSnapshot _book = SelectorSnapshot.Empty;
    private TaskCompletionSource _shortage = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    private TaskCompletionSource _applied = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates a selector with no known rounds.</summary>
    public DeviceSelector(TimeProvider time, ITrafficRandom random, IOptions<DeviceOptions> options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _time = time;
        _random = random;
        _idleSeconds = options.Value.IdleSeconds;
        _maxWaiting = options.Value.MaxWaiting;
        // Never suggest a retry so early that the device would exceed the check-in rate limit.
        _minRetrySeconds =
            options.Value.CheckInsPerSecond > 0 ? 1 / options.Value.CheckInsPerSecond : 0;
        _waiting = new WaitingDevices(request => CheckIn(request), time, options.Value.MaxWaiting);
    }

    /// <summary>The number of devices waiting for a task.</summary>
    public int Waiting => _waiting.Count;

    /// <inheritdoc/>
    public void DropCached()
    {
        lock (_applyLock)
            Volatile.Write(ref _book, SelectorSnapshot.Empty);
    }

    private SelectorSnapshot Book => Volatile.Read(ref _book);

    /// <inheritdoc/>
    public void Apply(OfferBook book)
    {
        ArgumentNullException.ThrowIfNull(book);
        lock (_applyLock)
        {
            if (book.Revision < Book.Revision)
                return;

            var before = Book;
            Volatile.Write(ref _book, before.With(book, _time.GetUtcNow()));
            foreach (var round in Book.Open.Except(before.Open).Where(round => round.HasHeadStart))
                _ = WakeReservesAsync(round.Offer.ReservesAt);
            Interlocked
                .Exchange(ref _applied, new(TaskCreationOptions.RunContinuationsAsynchronously))
                .SetResult();
        }
        _waiting.Wake();
    }

    /// <inheritdoc/>
    public IReadOnlyList<RoundAdmissions> Report()
    {
        // Reset the signal before reading the counts, so that a shortage from now on ends the next wait.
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
                Numbers = round.PackAdmitted(),
            }),
        ];
    }

    /// <inheritdoc/>
    public Task WaitForShortageAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _shortage).Task.WaitAsync(cancellationToken);

    /// <summary>Assigns the device a task or tells it when to retry. A device that has a task but sent no update gets the same task again.</summary>
    public SelectionResult CheckIn(in DeviceRequest request)
    {
        var book = Book;
        OpenRound? best = null;
        UnmetRequirement? unmet = null;
        var isFinished = false;
        var isOffered = false;

        for (var i = 0; i < book.Open.Count; i++)
        {
            var round = book.Open[i];
            if (request.Job is not null && request.Job != round.Plan.Job)
                continue;

            isOffered = true;
            if (!round.IsEligible(request))
                continue;
            if (UnmetRequirement.Find(round, request) is { } lacking)
            {
                unmet ??= lacking;
                continue;
            }
            if (round.FindAcceptedUpdate(request.Device.Number) is not null)
            {
                isFinished = true;
                continue;
            }

            // A device that is eligible for several jobs goes to the round that is least full.
            if (best is null || round.Fullness < best.Fullness)
                best = round;
        }

        if (!isOffered)
            return RetryWhenIdle(book, request);
        if (best is not null)
            return Admit(book, best, request);
        if (!isFinished && unmet is not null)
            return RetryAtNextRound(book, request, unmet.Message) with { Unmet = unmet };
        return RetryAtNextRound(book, request, isFinished ? Finished : NotEligible);
    }

    /// <summary>
    /// Checks in like <see cref="CheckIn"/>, but waits briefly for quota that this silo has just requested. The device would otherwise sleep
    /// until the next round, although the open one may need it.
    /// </summary>
    public ValueTask<SelectionResult> CheckInOrWaitAsync(
        DeviceRequest request,
        CancellationToken cancellationToken
    )
    {
        var response = CheckIn(request);
        if (response.Reason != Full)
            return new(response);

        var wait = TimeSpan.FromTicks(
            Volatile.Read(ref _quotaDueTicks) - _time.GetUtcNow().UtcTicks
        );
        return wait > TimeSpan.Zero && wait <= QuotaDelay
            ? new(_waiting.WaitAsync(request, wait, onlyReason: Full, cancellationToken))
            : new(response);
    }

    /// <summary>Checks in like <see cref="CheckIn"/>, but waits for a task if none is available, unless too many devices are already waiting.</summary>
    /// <param name="request">The device's check-in request.</param>
    /// <param name="timeout">The maximum time to wait.</param>
    public ValueTask<SelectionResult> WaitAsync(
        DeviceRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        request = request with { IsConnected = timeout > TimeSpan.Zero };
        var response = CheckIn(request);
        var isDeclined = response.Unmet is not null && request.Job is not null;
        return response.IsAccepted || isDeclined || timeout <= TimeSpan.Zero
            ? new(response)
            : new(_waiting.WaitAsync(request, timeout, onlyReason: null, cancellationToken));
    }

    /// <summary>Waits until a job has an open round with at least this number.</summary>
    public async Task<RoundPlan> WaitForRoundAsync(
        string job,
        int round,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var applied = Volatile.Read(ref _applied).Task;
            if (SelectorSnapshot.Newest(Book.Open, job)?.Plan is { } open && open.Round >= round)
                return open;
            await applied.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Waits until a job's open round admits a device's labels. New label sets join it after a few seconds.</summary>
    public async Task WaitForLabelsAsync(
        string job,
        DeviceRequest request,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var applied = Volatile.Read(ref _applied).Task;
            if (SelectorSnapshot.Newest(Book.Open, job)?.HasLabels(request) is true)
                return;

            await applied.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Checks whether a device belongs to the cohort of an open or recently closed round, other than as a reserve.</summary>
    public bool IsEligible(RoundPlan round, in DeviceRequest request) =>
        Book.Find(round.Job, round.Round) is { } known
        && known.IsEligible(request)
        && !known.IsReserve(request);

    /// <summary>Admits an eligible device to one round, waiting for quota if necessary. Returns false once a later round is open, because an absent round may return.</summary>
    public async Task<bool> AdmitAsync(
        RoundPlan round,
        DeviceRequest request,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var applied = Volatile.Read(ref _applied).Task;
            if (SelectorSnapshot.Newest(Book.Open, round.Job)?.Plan.Round > round.Round)
                return false;
            if (CheckIn(request).Round is { } admitted)
                return admitted.Round == round.Round;
            await applied.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Finds an open or recently closed round; null if this silo does not know it.</summary>
    public RoundPlan? Find(string job, int round) => Book.Find(job, round)?.Plan;

    /// <summary>Determines whether a task's round still accepts its update.</summary>
    public DeviceTaskStatus GetTaskStatus(in TaskClaims task)
    {
        var book = Book;
        if (SelectorSnapshot.Newest(book.Open, task.Job) is { } open)
        {
            var offer = open.Offer;
            if (task.Round > open.Plan.Round)
                return DeviceTaskStatus.Unknown;
            if (task.Round >= offer.Oldest || task.Round == open.Plan.Round)
                return DeviceTaskStatus.Open;
            return offer.Oldest < open.Plan.Round
                ? DeviceTaskStatus.Outdated
                : DeviceTaskStatus.Closed;
        }

        // A closed buffered round counts as unknown: the next round opens immediately and may accept the update.
        var isClosed =
            SelectorSnapshot.Newest(book.Closed, task.Job) is { } closed
            && task.Round <= closed.Plan.Round
            && closed.Offer.Oldest >= closed.Plan.Round;
        return isClosed ? DeviceTaskStatus.Closed : DeviceTaskStatus.Unknown;
    }

    /// <summary>Returns how long a device whose update was not accepted should wait: until the job's next round opens.</summary>
    public TimeSpan GetRetryDelay(in TaskClaims task)
    {
        var book = Book;
        var request = new DeviceRequest(
            new DeviceClaims(task.Device, 0, task.Expires),
            task.Job,
            DeviceCapabilities.None
        );
        return TimeSpan.FromSeconds(
            SelectorSnapshot.Newest(book.Open, task.Job) switch
            {
                null => RetryWhenIdle(book, request).RetryAfterSeconds,
                var open when open.Plan.Round > task.Round => Pacing.AtLeast(
                    0,
                    _minRetrySeconds,
                    _random.NextUnit()
                ),
                var open => GetWaitSeconds(open, request),
            }
        );
    }

    /// <summary>Returns how long a device sleeps while it has no job, with jitter.</summary>
    /// <param name="maxMeanSeconds">A lower mean than <see cref="DeviceOptions.IdleSeconds"/>, if something is about to change.</param>
    public double DrawIdleSeconds(double maxMeanSeconds = double.PositiveInfinity) =>
        Pacing.IdleSeconds(Math.Min(_idleSeconds, maxMeanSeconds), _random.NextUnit());

    /// <summary>Records an accepted update, so that this silo gives the device no further task in the round.</summary>
    public void Finish(in TaskClaims task, AcceptedUpdate update)
    {
        ArgumentNullException.ThrowIfNull(update);
        Book.Find(task.Job, task.Round)?.Finish(task.Device, update);
    }

    /// <summary>Returns the update accepted for a task through this silo; null if this silo knows of none.</summary>
    public AcceptedUpdate? FindAcceptedUpdate(in TaskClaims task) =>
        Book.Find(task.Job, task.Round)?.FindAcceptedUpdate(task.Device);

    /// <summary>Gives the reserves that wait on a connection the places that are left when the head start ends.</summary>
    private async Task WakeReservesAsync(DateTimeOffset at)
    {
        if (at - _time.GetUtcNow() is { Ticks: > 0 } delay)
        {
            await Task.Delay(delay + TimerMargin, _time);
            _waiting.Wake();
        }
    }

    private SelectionResult Admit(SelectorSnapshot book, OpenRound round, in DeviceRequest request)
    {
        var device = request.Device.Number;
        if (
            round.IsReserve(request)
            && _time.GetUtcNow() is var now
            && now < round.Offer.ReservesAt
        )
        {
            // A device that has had its turn is a reserve in many rounds, and would otherwise return for each of them.
            var next = RetryAtNextRound(book, request, Reserve);
            if (round.HasHeadStart)
                return next;

            // The members may fill the round before then, and the device may be a member of the next one.
            var draw = _random.NextUnit();
            var seconds = Pacing.UntilReservesSeconds(round.Offer, now, draw);
            return next with
            {
                RetryAfterSeconds = Math.Min(
                    next.RetryAfterSeconds,
                    Pacing.AtLeast(seconds, _minRetrySeconds, draw)
                ),
            };
        }

        if (round.TryAdmit(device, out var isShortage))
            return new SelectionResult(round.Plan, 0, "");
        if (isShortage && round.Admitted < round.Plan.Target)
            Volatile.Write(ref _quotaDueTicks, (_time.GetUtcNow() + QuotaDelay).UtcTicks);
        if (isShortage)
            Volatile.Read(ref _shortage).TrySetResult();
        return RetryAtNextRound(book, request, Full);
    }

    /// <summary>A device that would take part in any job returns for the earliest one whose labels it has.</summary>
    private SelectionResult RetryAtNextRound(
        SelectorSnapshot book,
        in DeviceRequest request,
        string reason
    )
    {
        var seconds = double.PositiveInfinity;
        var hasLabels = false;
        for (var i = 0; i < book.Open.Count; i++)
        {
            var round = book.Open[i];
            var matches = round.HasLabels(request);
            if (
                (request.Job is not null && request.Job != round.Plan.Job)
                || (hasLabels && !matches)
            )
                continue;

            var wait = GetWaitSeconds(round, request);
            seconds = matches == hasLabels ? Math.Min(seconds, wait) : wait;
            hasLabels = matches;
        }
        return new SelectionResult(null, seconds, reason);
    }

    private double GetWaitSeconds(OpenRound round, in DeviceRequest request)
    {
        // Devices that can all stay connected finish rounds faster than a timetable allows for.
        var isConnected = request.IsConnected && round.Offer.Population <= _maxWaiting;
        var device = isConnected ? (long?)null : request.Device.Number;
        var draw = _random.NextUnit();
        return Pacing.AtLeast(
            Pacing.RetryAfterSeconds(round.Offer, round.ClosedAt, _time.GetUtcNow(), device, draw),
            _minRetrySeconds,
            draw
        );
    }

    // Briefly, no round is open between two rounds. Devices then retry sooner than if there were no job, with a growing delay.
    private SelectionResult RetryWhenIdle(SelectorSnapshot book, in DeviceRequest request)
    {
        OpenRound? last = null;
        if (request.Job is not null)
            last = SelectorSnapshot.Newest(book.Closed, request.Job);
        else if (book.Closed.Count > 0)
            last = book.Closed[0];

        var reason = request.Job is null ? NoRound : NoSuchRound;
        var idleSeconds = DrawIdleSeconds();
        if (last is null)
            return new SelectionResult(null, idleSeconds, reason);

        // Keep a large population's check-ins spread out, whether or not the job continues.
        var seconds = GetWaitSeconds(last, request);
        var isLarge = Pacing.IsLargePopulation(last.Offer.Population, last.Plan.Target);
        return new SelectionResult(
            null,
            isLarge ? seconds : Math.Min(seconds, idleSeconds),
            reason
        );
    }
}
