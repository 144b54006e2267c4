using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Schedules;
using OrleansMl.Core.Scoring.Schedules;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Scoring.Schedules;

namespace OrleansMl.Grains.Scoring.Schedules;

/// <summary>Submits batch scoring jobs on a cron schedule.</summary>
[GrainType("batch-schedule")]
internal sealed class BatchScheduleGrain(
    [PersistentState("batch-schedule", GrainStorageNames.Default)]
        IPersistentState<BatchScheduleState> storage,
    ScheduledBatches batches,
    FiringServices services
) : FiringGrain<BatchScheduleState>(storage, services), IBatchScheduleGrain
{
    private const int PreviewCount = 5;
    private const int MaxAuthorLength = 200;
    private (BatchScheduleSpec Spec, Timetable Timetable)? _timetable;

    protected override string What => "schedule";

    protected override bool IsThere => State.Spec is not null;

    protected override bool IsPaused => State.Spec is { Paused: true };

    protected override OverlapPolicy Overlap => State.Spec!.Overlap;

    protected override Timetable? Timetable
    {
        get
        {
            if (State.Spec is not { } spec)
                return null;
            if (_timetable is not { } cached || !ReferenceEquals(cached.Spec, spec))
                _timetable = (spec, Timetable.Of(spec));
            return _timetable.Value.Timetable;
        }
    }

    public async Task<BatchScheduleSnapshot> SetAsync(
        BatchScheduleSpec spec,
        long? expected,
        CancellationToken cancellationToken
    )
    {
        var state = State;
        if (!ResourceName.IsValid(Name))
            throw new InvalidInputException(
                $"'{Name}' is not a valid schedule name: expected lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit."
            );

        if (state.Spec is { } existing && AreSame(existing, spec))
            return Snapshot();
        if (expected is { } revision && revision != state.Revision)
            throw new ConflictException(
                $"Schedule '{Name}' has revision {state.Revision}, not {revision}: reload it and try again."
            );

        List<string> problems =
        [
            .. ScheduleChecks.Problems(Name, Timetable.Of(spec), Options.MinInterval, Now),
        ];
        if (spec.SetBy.Length > MaxAuthorLength)
            problems.Add(
                $"set by: expected at most {MaxAuthorLength} characters, got {spec.SetBy.Length}."
            );
        if (problems.Count > 0)
            throw new InvalidInputException($"Schedule '{Name}': {string.Join(' ', problems)}");

        if (state.Spec is null)
            await RequireCapacityAsync(CatalogKinds.BatchSchedule, cancellationToken);
        await CommitSpecAsync(state, spec);
        return Snapshot();
    }

    public Task<BatchScheduleSnapshot?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(State.Spec is null ? null : Snapshot());

    public async Task<BatchScheduleSnapshot> PauseAsync(
        bool paused,
        CancellationToken cancellationToken
    )
    {
        var state = RequireExisting();
        if (state.Spec!.Paused != paused)
            await CommitSpecAsync(state, state.Spec with { Paused = paused });
        return Snapshot();
    }

    public Task<ScheduleFiring> RunAsync(string commandId, CancellationToken cancellationToken)
    {
        RequireExisting();
        return FireAsync(commandId, cancellationToken);
    }

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (State.Spec is not null)
            await RemoveAsync(CatalogKinds.BatchSchedule, cancellationToken);
    }

    protected override string JobOf(DateTimeOffset due) => FiringIds.Id(Name, due);

    protected override Task SubmitAsync(
        ScheduleFiring firing,
        CancellationToken cancellationToken
    ) =>
        batches.SubmitAsync(
            firing.Job!,
            State.Spec!.Batch,
            FiringIds.Submitter(Name),
            cancellationToken
        );

    protected override Task<bool> IsJobActiveAsync(
        string? job,
        CancellationToken cancellationToken
    ) => batches.IsJobActiveAsync(job, cancellationToken);

    protected override Task CancelAsync(string job, CancellationToken cancellationToken) =>
        batches.CancelAsync(job, cancellationToken);

    protected override CatalogChange Row()
    {
        if (State.Spec is null)
            return new CatalogChange(CatalogKinds.BatchSchedule, Name, null);

        var schedule = Snapshot();
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.BatchSchedule,
                Name,
                schedule.Spec.Paused ? "Paused" : "Active",
                schedule.CreatedAt,
                new BatchScheduleSummary
                {
                    Name = Name,
                    Cron = schedule.Spec.Cron,
                    TimeZone = schedule.Spec.TimeZone,
                    Batch = schedule.Spec.Batch,
                    Paused = schedule.Spec.Paused,
                    LastFiring = schedule.Firings.Count > 0 ? schedule.Firings[0] : null,
                    Next = schedule.Next.Count > 0 ? schedule.Next[0] : null,
                    CreatedAt = schedule.CreatedAt,
                }
            )
        );
    }

    private Task CommitSpecAsync(BatchScheduleState state, BatchScheduleSpec spec)
    {
        var old = state.Spec;
        var resetsCursor =
            old is null
            || old.Paused
            || (old.Cron, old.TimeZone, old.From, old.Until, old.Jitter)
                != (spec.Cron, spec.TimeZone, spec.From, spec.Until, spec.Jitter);

        return CommitDefinitionAsync(
            state with
            {
                Spec = spec,
                Revision = state.Revision + 1,
                CreatedAt = old is null ? Now : state.CreatedAt,
                Cursor = resetsCursor ? Now : state.Cursor,
            }
        );
    }

    private BatchScheduleState RequireExisting() =>
        State.Spec is null
            ? throw new NotFoundException($"Schedule '{Name}' was not found.")
            : State;

    private BatchScheduleSnapshot Snapshot() =>
        new()
        {
            Name = Name,
            Spec = State.Spec!,
            Revision = State.Revision,
            CreatedAt = State.CreatedAt,
            Next = NextTimes(PreviewCount),
            Job = State.Job,
            Pending = State.Starting ?? State.Waiting,
            Firings = State.Firings,
        };

    private static bool AreSame(BatchScheduleSpec a, BatchScheduleSpec b) =>
        a.Batch.Keep.SequenceEqual(b.Batch.Keep)
        && WithoutAuthorAndColumns(a) == WithoutAuthorAndColumns(b);

    private static BatchScheduleSpec WithoutAuthorAndColumns(BatchScheduleSpec spec) =>
        spec with
        {
            SetBy = "",
            Batch = spec.Batch with { Keep = [] },
        };
}
