using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Schedules;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Schedules;

namespace OrleansMl.Grains.Flows;

/// <summary>
/// Stores a flow, and starts a job whenever a schedule time is due or a trigger fires. A subclass supplies only the form of the
/// definition and the job: a run of several steps, or the single <c>score</c> step of a batch schedule.
/// </summary>
/// <remarks>
/// A reminder fires at the next due time, then every minute until everything due is handled. Each firing is persisted, its job is
/// submitted under an id derived from the trigger, and the outcome is persisted. If a silo fails in between, the next reminder
/// resubmits the same id, which creates no duplicate.
/// </remarks>
internal abstract partial class FlowGrainBase : Grain, IRemindable
{
    protected const int MaxAuthorLength = 200;
    private readonly DurableState<FlowState> _state;
    private readonly CatalogPublisher _publisher;
    private readonly FiringServices _services;
    private readonly string _noun;
    private readonly string _catalogKind;
    private (Timetable Timetable, ScheduleTimes Times)? _times;

    protected FlowGrainBase(
        IPersistentState<FlowState> storage,
        FiringServices services,
        string noun,
        string catalogKind
    )
    {
        _services = services;
        _noun = noun;
        _catalogKind = catalogKind;
        _state = new DurableState<FlowState>(storage, GrainContext, services.Logger);
        _publisher = new CatalogPublisher(this, services.Catalog, services.Logger);
    }

    protected string Name => this.GetPrimaryKeyString();

    protected FlowState State => _state.Current;

    protected DateTimeOffset Now => _services.Time.GetUtcNow();

    protected bool Exists => State.Document is not null || State.Spec is not null;

    protected bool IsPaused => State.Spec?.Paused ?? State.IsPaused;

    protected abstract OverlapPolicy Overlap { get; }

    /// <summary>The schedule; null if there is none.</summary>
    protected abstract Timetable? Timetable { get; }

    private ScheduleOptions Options => _services.Options;

    /// <summary>The subject of messages, such as <c>Schedule 'nightly'</c>.</summary>
    private string Title => $"{char.ToUpperInvariant(_noun[0])}{_noun[1..]} '{Name}'";

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (Exists)
            await _publisher.PublishAsync(Row);
    }

    /// <summary>Returns the summary that lists show.</summary>
    protected abstract object Summarize(ScheduleFiring? lastFiring, DateTimeOffset? next);

    protected void RequireExisting()
    {
        if (!Exists)
            throw new NotFoundException($"{Title} was not found.");
    }

    /// <summary>Checks the name, the expected revision and the schedule of a definition, and the cluster's limit if it is the first.</summary>
    protected async Task RequireSettableAsync(
        int maxNameLength,
        long? expected,
        Timetable? timetable,
        CancellationToken cancellationToken
    )
    {
        if (!ResourceName.IsValid(Name) || Name.Length > maxNameLength)
            throw new InvalidInputException(
                $"'{Name}' is not a valid {_noun} name: expected at most {maxNameLength} lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit."
            );
        if (State.Trashed is not null)
            throw TrashErrors.NameIsTaken(_noun, Name);
        if (expected is { } revision && revision != State.Revision)
            throw new ConflictException(
                $"{Title} has revision {State.Revision}, but the request expected revision {revision}. Reload it and try again."
            );
        if (
            timetable is not null
            && ScheduleChecks.Problems(Name, timetable, Options.MinInterval, Now)
                is { Count: > 0 } problems
        )
            throw new InvalidInputException($"{Title}: {string.Join(' ', problems)}");
        if (Exists)
            return;

        var counts = await _services.Catalog.CountAsync(_catalogKind, cancellationToken);
        if (counts.Values.Sum() >= Options.Limit)
            throw new OverloadedException(
                $"The cluster has {counts.Values.Sum()} {_noun}s and has reached its limit ({ScheduleOptions.Section}:{nameof(ScheduleOptions.Limit)}). Delete a {_noun} first."
            );
    }

    /// <summary>Persists a definition that has the given schedule. Resuming, or changing the schedule's times, skips past times.</summary>
    protected async Task CommitDefinitionAsync(FlowState next, Timetable? timetable)
    {
        var keepsCursor = !IsPaused && HaveSameTimes(Timetable, timetable);
        next = next with
        {
            CreatedAt = Exists ? State.CreatedAt : Now,
            Cursor = keepsCursor ? State.Cursor : Now,
        };

        // Set a retry reminder first, so that a silo failure cannot leave the grain without one.
        await SetReminderAsync(Now + RetryPeriod);
        await CommitAsync(next);
        await ScheduleWakeUpAsync();
    }

    protected async Task CommitAsync(FlowState next)
    {
        await _state.CommitAsync(next);
        await _publisher.PublishAsync(Row);
    }

    protected ScheduleTimes Times(Timetable timetable)
    {
        if (_times is { } known && known.Timetable == timetable)
            return known.Times;
        if (!ScheduleTimes.TryCreate(Name, timetable, out var times, out var problem))
            // The timetable was valid when it was set, so this silo must lack the time zone.
            throw new UnavailableException($"{Title} can't be evaluated on this silo: {problem}");

        _times = (timetable, times);
        return times;
    }

    /// <summary>Returns the upcoming schedule times, including jitter.</summary>
    protected IReadOnlyList<DateTimeOffset> NextTimes(int count)
    {
        if (IsPaused || Timetable is not { } timetable)
            return [];

        var times = Times(timetable);
        return
        [
            .. DueFiring
                .Upcoming(times, timetable, State.Cursor, Now)
                .Take(count)
                .Select(times.Jittered),
        ];
    }

    private static bool HaveSameTimes(Timetable? a, Timetable? b) =>
        a is not null
        && b is not null
        && a with { Misfire = b.Misfire, MisfireAfter = b.MisfireAfter } == b;

    private CatalogChange Row()
    {
        if (!Exists)
            return new CatalogChange(_catalogKind, Name, null);

        var summary = Summarize(
            State.Firings is [var last, ..] ? last : null,
            NextTimes(1) is [var next] ? next : null
        );
        var status = IsPaused ? "Paused" : "Active";
        return CatalogChange.Upsert(
            CatalogPublisher.Row(_catalogKind, Name, status, State.CreatedAt, summary)
        );
    }
}
