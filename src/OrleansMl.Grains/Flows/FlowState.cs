using System.Text.Json.Serialization;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Grains.Schedules;

namespace OrleansMl.Grains.Flows;

/// <summary>Persistent state of a flow. Collections are replaced, never mutated.</summary>
[GenerateSerializer]
[Alias("oml.FlowState")]
internal sealed record FlowState : IFiringState<FlowState>
{
    /// <summary>The YAML definition; null if the flow does not exist.</summary>
    [Id(0)]
    public string? Document { get; init; }

    [Id(1)]
    public long Revision { get; init; }

    [Id(2)]
    public bool IsPaused { get; init; }

    [Id(3)]
    public string SetBy { get; init; } = "";

    [Id(4)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>All schedule times up to this one have been processed.</summary>
    [Id(5)]
    public DateTimeOffset Cursor { get; init; }

    [Id(6)]
    public ScheduleFiring? Starting { get; init; }

    [Id(7)]
    public ScheduleFiring? Waiting { get; init; }

    [Id(8)]
    public string? Job { get; init; }

    [Id(9)]
    public IReadOnlyList<ScheduleFiring> Firings { get; init; } = [];

    /// <summary>The last value seen for each trigger subject, such as version <c>3</c> for <c>data/parcels</c>.</summary>
    [Id(10)]
    public IReadOnlyDictionary<string, string> Seen { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The id of the latest successful run.</summary>
    [Id(11)]
    public string? Succeeded { get; init; }

    [JsonIgnore]
    public FiringState Firing => new(Cursor, Starting, Waiting, Job, Firings);

    public FlowState With(FiringState firing) =>
        this with
        {
            Cursor = firing.Cursor,
            Starting = firing.Starting,
            Waiting = firing.Waiting,
            Job = firing.Job,
            Firings = firing.Firings,
        };
}
