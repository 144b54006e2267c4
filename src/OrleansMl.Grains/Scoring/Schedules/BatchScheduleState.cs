using System.Text.Json.Serialization;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Grains.Schedules;

namespace OrleansMl.Grains.Scoring.Schedules;

/// <summary>Persistent state of a schedule. Collections are replaced, never mutated.</summary>
[GenerateSerializer]
[Alias("oml.BatchScheduleState")]
internal sealed record BatchScheduleState : IFiringState<BatchScheduleState>
{
    /// <summary>Null if the schedule does not exist.</summary>
    [Id(0)]
    public BatchScheduleSpec? Spec { get; init; }

    [Id(1)]
    public long Revision { get; init; }

    [Id(2)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>All schedule times up to this one have been processed.</summary>
    [Id(3)]
    public DateTimeOffset Cursor { get; init; }

    /// <summary>The firing whose job is being submitted. Persisted first, so that the submission survives a silo failure.</summary>
    [Id(4)]
    public ScheduleFiring? Starting { get; init; }

    /// <summary>The firing that is waiting for <see cref="Job"/> to end.</summary>
    [Id(5)]
    public ScheduleFiring? Waiting { get; init; }

    /// <summary>The newest job.</summary>
    [Id(6)]
    public string? Job { get; init; }

    /// <summary>Newest first.</summary>
    [Id(7)]
    public IReadOnlyList<ScheduleFiring> Firings { get; init; } = [];

    [JsonIgnore]
    public FiringState Firing => new(Cursor, Starting, Waiting, Job, Firings);

    public BatchScheduleState With(FiringState firing) =>
        this with
        {
            Cursor = firing.Cursor,
            Starting = firing.Starting,
            Waiting = firing.Waiting,
            Job = firing.Job,
            Firings = firing.Firings,
        };
}
