using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Flows;

/// <summary>A step of a flow's run.</summary>
public sealed record FlowStep
{
    /// <summary>The step's name. If a step runs once for each item of a list, the item's index is appended to the name, as in <c>score[2]</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The step's phase.</summary>
    public FlowStepPhase Phase { get; init; }

    /// <summary>The task, training run or scoring job that executes the step: <c>work/ID</c>, <c>run/ID</c> or <c>job/ID</c>.</summary>
    [JsonPropertyName("by")]
    public string? ExecutionId { get; init; }

    /// <summary>Whether the step reused the result of an identical earlier execution instead of running again.</summary>
    [JsonPropertyName("wasThere")]
    public bool IsCached { get; init; }

    /// <summary>The step's result, which later steps can reference.</summary>
    public JsonElement? Result { get; init; }

    /// <summary>The reason why the step failed, was rejected or was skipped. For other outcomes, this property may contain a note about the step.</summary>
    public string? Reason { get; init; }

    /// <summary>The number of failed attempts.</summary>
    public int Tries { get; init; }

    /// <summary>When the step started.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the step ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }
}
