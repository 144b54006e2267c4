using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>An HTTP request to perform an action on a canary.</summary>
public sealed record CanaryActionRequest
{
    /// <summary>The action: <c>advance</c>, <c>promote</c> or <c>rollBack</c>.</summary>
    public required CanaryAction Action { get; init; }

    /// <summary>The reason for the action.</summary>
    public string? Reason { get; init; }

    /// <summary>An idempotency key chosen by the caller. Repeating a request with the same key has no further effect.</summary>
    public string? CommandId { get; init; }

    /// <inheritdoc cref="CanaryCommand.Expected"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Expected { get; init; }

    /// <inheritdoc cref="CanaryCommand.ExpectedExperiment"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ExpectedExperiment { get; init; }

    /// <inheritdoc cref="CanaryCommand.ExpectedStep"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ExpectedStep { get; init; }
}
