using Microsoft.Extensions.Options;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Federated.Selection;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Federated.Updates;

namespace OrleansMl.Services.Federated.Selection;

/// <summary>
/// Selects devices for federated rounds locally on this silo. A check-in only reads the latest snapshot of open rounds, with no
/// remote call, storage write or lock. Thread-safe.
/// </summary>
public sealed class DeviceSelector : IOfferSink
{
    private const string NoRound = "No job has an open round.";
    private const string NoSuchRound = "The job has no open round.";
    private const string NotEligible =
        "This device is not eligible for any open round. It may lack the required labels, or it may not have been sampled. It may also have taken part in another round too recently.";
    private const string Finished = "The device has already taken part in the open round.";
    private const string Full = "The open round has enough devices.";

    private readonly TimeProvider _time;
    private readonly ITrafficRandom _random;
    private readonly double _idleSeconds;
    private readonly double _minRetrySeconds;
    private readonly WaitingDevices _waiting;
    private readonly Lock _applyLock = new();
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
        // Never suggest a retry so early that the device would exceed the check-in rate limit.
        _minRetrySeconds =
            options.Value.CheckInsPerSecond > 0 ? 1 / options.Value.CheckInsPerSecond : 0;
        _waiting = new WaitingDevices(request => CheckIn(request), time, options.Value.MaxWaiting);
    }

    /// <summary>The number of devices waiting for a task.</summary>
    public int Waiting => _waiting.Count;

    private SelectorSnapshot Book => Volatile.Read(ref _book);

    /// <inheritdoc/>
    public void Apply(OfferBook book)
    {
        ArgumentNullException.ThrowIfNull(book);
        lock (_applyLock)
        {
            if (book.Revision < Book.Revision)
                return;
            Volatile.Write(ref _book, Book.With(book, _time.GetUtcNow()));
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
        var isEligible = false;
        var isFinished = false;
        var isOffered = false;

        for (var i = 0; i < book.Open.Count; i++)
        {
            var round = book.Open[i];
            if (request.Job is not null && request.Job != round.Plan.Job)
                continue;

            isOffered = true;
            best ??= round;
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
            if (!isEligible || round.Fullness < best.Fullness)
                best = round;
            isEligible = true;
        }

        if (!isOffered)
            return RetryWhenIdle(book, request.Job);
        if (!isEligible && !isFinished && unmet is not null)
            return RetryAtNextRound(best!, unmet.Message) with { Unmet = unmet };
        if (!isEligible)
            return RetryAtNextRound(best!, isFinished ? Finished : NotEligible);

        if (best!.TryAdmit(request.Device.Number, out var isShortage))
            return new SelectionResult(best.Plan, 0, "");
        if (isShortage)
            Volatile.Read(ref _shortage).TrySetResult();
        return RetryAtNextRound(best, Full);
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
        var response = CheckIn(request);
        var isDeclined = response.Unmet is not null && request.Job is not null;
        return response.IsAccepted || isDeclined || timeout <= TimeSpan.Zero
            ? new(response)
            : new(_waiting.WaitAsync(request, timeout, cancellationToken));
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

    /// <summary>Checks whether a device belongs to the cohort of an open or recently closed round.</summary>
    public bool IsEligible(RoundPlan round, in DeviceRequest request) =>
        Book.Find(round.Job, round.Round)?.IsEligible(request) is true;

    /// <summary>Admits an eligible device to one round, waiting for quota if necessary. Returns false once the round has closed.</summary>
    public async Task<bool> AdmitAsync(
        RoundPlan round,
        DeviceRequest request,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var applied = Volatile.Read(ref _applied).Task;
            if (SelectorSnapshot.Newest(Book.Open, round.Job)?.Plan.Round != round.Round)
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
        var open = SelectorSnapshot.Newest(book.Open, task.Job);
        if (open is null)
            return TimeSpan.FromSeconds(RetryWhenIdle(book, task.Job).RetryAfterSeconds);
        if (open.Plan.Round > task.Round)
            return TimeSpan.FromSeconds(_minRetrySeconds);
        return TimeSpan.FromSeconds(RetryAtNextRound(open, "").RetryAfterSeconds);
    }

    /// <summary>Records an accepted update, so that this silo gives the device no further task in the round.</summary>
    public void Finish(in TaskClaims task, AcceptedUpdate update)
    {
        ArgumentNullException.ThrowIfNull(update);
        Book.Find(task.Job, task.Round)?.Finish(task.Device, update);
    }

    /// <summary>Returns the update accepted for a task through this silo; null if this silo knows of none.</summary>
    public AcceptedUpdate? FindAcceptedUpdate(in TaskClaims task) =>
        Book.Find(task.Job, task.Round)?.FindAcceptedUpdate(task.Device);

    private SelectionResult RetryAtNextRound(OpenRound round, string reason)
    {
        var (offer, plan) = (round.Offer, round.Plan);
        var now = _time.GetUtcNow();
        var elapsedSeconds = (now - (round.ClosedAt ?? plan.OpenedAt)).TotalSeconds;

        // The next round is expected after the usual period. If there is no usual period or the round is overdue, assume that the
        // delay so far will repeat.
        var expectedSeconds = round.ClosedAt is null ? offer.PeriodSeconds : 0;
        var seconds = Pacing.RetryAfterSeconds(
            offer.Population,
            plan.Target,
            offer.PeriodSeconds > 0
                ? offer.PeriodSeconds
                : (plan.Deadline - plan.OpenedAt).TotalSeconds,
            Math.Abs(expectedSeconds - elapsedSeconds),
            _random.NextUnit()
        );
        return new SelectionResult(null, Math.Max(_minRetrySeconds, seconds), reason);
    }

    // Briefly, no round is open between two rounds. Devices then retry sooner than if there were no job, with a growing delay.
    private SelectionResult RetryWhenIdle(SelectorSnapshot book, string? job)
    {
        OpenRound? last = null;
        if (job is not null)
            last = SelectorSnapshot.Newest(book.Closed, job);
        else if (book.Closed.Count > 0)
            last = book.Closed[0];

        var reason = job is null ? NoRound : NoSuchRound;
        var idleSeconds = Pacing.IdleSeconds(_idleSeconds, _random.NextUnit());
        if (last is null)
            return new SelectionResult(null, idleSeconds, reason);

        var nextRound = RetryAtNextRound(last, reason);
        // Keep a large population's check-ins spread out, whether or not the job continues.
        if (
            nextRound.RetryAfterSeconds < idleSeconds
            || Pacing.IsLargePopulation(last.Offer.Population, last.Plan.Target)
        )
            return nextRound;
        return new SelectionResult(null, idleSeconds, reason);
    }
}
