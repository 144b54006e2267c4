using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Schedules;
using OrleansMl.Core.Scoring.Schedules;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Flows;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Grains.Scoring.Schedules;

/// <summary>Adapts the schedule API to a flow whose only step is <c>score</c>.</summary>
/// <remarks>
/// A firing starts the step directly, without a flow run around it, because callers rely on the scoring job having the firing's id
/// and on the firing's outcome saying whether the job was accepted. The grain type keeps schedules' names apart from flows', and
/// gives a schedule one activation, state and reminder on silos of any release.
/// </remarks>
[GrainType("batch-schedule")]
internal sealed class BatchScheduleGrain(
    [PersistentState("batch-schedule", GrainStorageNames.Default)]
        IPersistentState<FlowState> storage,
    ScoreStep step,
    ScoreDelivery delivery,
    FiringServices services
) : FlowGrainBase(storage, services, "schedule", CatalogKinds.BatchSchedule), IBatchScheduleGrain
{
    private const int PreviewCount = 5;

    protected override OverlapPolicy Overlap => Spec.Overlap;

    protected override Timetable? Timetable => Exists ? Timetable.Of(Spec) : null;

    private BatchScheduleSpec Spec => State.Spec!;

    public async Task<BatchScheduleSnapshot> SetAsync(
        BatchScheduleSpec spec,
        long? expected,
        CancellationToken cancellationToken
    )
    {
        if (Exists && AreSame(Spec, spec))
            return Snapshot();
        if (spec.SetBy.Length > MaxAuthorLength)
            throw new InvalidInputException(
                $"Schedule '{Name}': expected at most {MaxAuthorLength} characters in the author's name, got {spec.SetBy.Length}."
            );

        delivery.Require(Name, spec.Batch.WriteTo);
        await RequireSettableAsync(
            ScheduleChecks.MaxName,
            expected,
            Timetable.Of(spec),
            cancellationToken
        );
        await CommitSpecAsync(spec);
        return Snapshot();
    }

    public Task<BatchScheduleSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        var schedule = Exists ? Snapshot() : null;
        if (schedule is not null)
            ChangeNotes.RequireModel(schedule.Spec.Batch.Model);
        return Task.FromResult(schedule);
    }

    public async Task<BatchScheduleSnapshot> PauseAsync(
        bool paused,
        CancellationToken cancellationToken
    )
    {
        RequireExisting();
        if (IsPaused != paused)
            await CommitSpecAsync(Spec with { Paused = paused });
        return Snapshot();
    }

    public Task<ScheduleFiring> RunAsync(string commandId, CancellationToken cancellationToken) =>
        FireAsync(commandId, cancellationToken);

    protected override string JobOf(DateTimeOffset due) => FiringIds.Id(Name, due);

    protected override Task SubmitAsync(
        ScheduleFiring firing,
        CancellationToken cancellationToken
    ) => step.StartAsync(firing.Job!, Spec.Batch, FiringIds.Submitter(Name), cancellationToken);

    protected override Task<bool> IsJobActiveAsync(
        string job,
        CancellationToken cancellationToken
    ) => step.IsActiveAsync(job, cancellationToken);

    protected override Task CancelAsync(string job, CancellationToken cancellationToken) =>
        step.CancelAsync(job);

    protected override object Summarize(ScheduleFiring? lastFiring, DateTimeOffset? next) =>
        new BatchScheduleSummary
        {
            Name = Name,
            Cron = Spec.Cron,
            TimeZone = Spec.TimeZone,
            Batch = Spec.Batch,
            Paused = IsPaused,
            LastFiring = lastFiring,
            Next = next,
            CreatedAt = State.CreatedAt,
        };

    private Task CommitSpecAsync(BatchScheduleSpec spec) =>
        CommitDefinitionAsync(
            State with
            {
                Spec = spec,
                Revision = State.Revision + 1,
            },
            Timetable.Of(spec)
        );

    private BatchScheduleSnapshot Snapshot() =>
        new()
        {
            Name = Name,
            Spec = Spec,
            Revision = State.Revision,
            CreatedAt = State.CreatedAt,
            Next = NextTimes(PreviewCount),
            Job = State.Job,
            Pending = State.Starting ?? State.Waiting,
            Firings = State.Firings,
        };

    private static bool AreSame(BatchScheduleSpec a, BatchScheduleSpec b) =>
        a.Batch.Keep.SequenceEqual(b.Batch.Keep)
        && a with { SetBy = b.SetBy, Batch = a.Batch with { Keep = b.Batch.Keep } } == b;
}
