using System.Text.Json.Serialization;
using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Grains.Flows;

/// <summary>Persistent state of a flow or a batch schedule. Collections are replaced, never mutated.</summary>
[GenerateSerializer]
[Alias("oml.FlowState")]
internal sealed record FlowState
{
    /// <summary>The YAML definition; null for a batch schedule, or if the flow does not exist.</summary>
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

    /// <summary>The firing whose job is being submitted. Persisted first, so that the submission survives a silo failure.</summary>
    [Id(6)]
    public ScheduleFiring? Starting { get; init; }

    /// <summary>The firing that is waiting for <see cref="Job"/> to end.</summary>
    [Id(7)]
    public ScheduleFiring? Waiting { get; init; }

    /// <summary>The newest job.</summary>
    [Id(8)]
    public string? Job { get; init; }

    /// <summary>Newest first.</summary>
    [Id(9)]
    public IReadOnlyList<ScheduleFiring> Firings { get; init; } = [];

    /// <summary>The last value seen for each trigger subject, such as version <c>3</c> for <c>data/parcels</c>.</summary>
    [Id(10)]
    public IReadOnlyDictionary<string, string> Seen { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The id of the latest successful run.</summary>
    [Id(11)]
    public string? Succeeded { get; init; }

    /// <summary>The definition of a batch schedule, which replaces <see cref="Document"/>, <see cref="IsPaused"/> and <see cref="SetBy"/>.</summary>
    [Id(12)]
    public BatchScheduleSpec? Spec { get; init; }

    /// <summary>The owner on whose behalf the flow's steps run code, as JSON; null if none does.</summary>
    [Id(13)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CodeOwner { get; init; }

    /// <summary>The identities of the callers who set the current definition or resumed the flow. They initiate its automatic runs.</summary>
    [Id(14)]
    public IReadOnlyList<string>? Initiators { get; init; }

    /// <summary>The text that was set, if the storage has since respelled <see cref="Document"/>. Run IDs are derived from it.</summary>
    [Id(15)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OriginalDocument { get; init; }

    /// <summary>The state that a restore brings back; null unless the resource is in the trash.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FlowState? Trashed { get; init; }
}
