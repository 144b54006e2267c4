using System.ComponentModel;

namespace OrleansMl.Contracts.Federated;

/// <summary>The response to a check-in: a task, or the time to check in again.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CheckInAnswer
{
    /// <summary>The task ID, which identifies the device's participation in the round in later requests; null if no task is available.</summary>
    public string? Task { get; init; }

    /// <summary>The job.</summary>
    public string? Job { get; init; }

    /// <summary>The round.</summary>
    public int? Round { get; init; }

    /// <summary>The plan that the device executes.</summary>
    public DevicePlan? Plan { get; init; }

    /// <summary>With secure aggregation, the masking group to which the device's keys are bound.</summary>
    public string? Group { get; init; }

    /// <summary>The weights from which the device starts.</summary>
    public BaseWeights? Base { get; init; }

    /// <summary>The round's deadline, by the server's clock.</summary>
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>The seconds until the deadline, so that the device does not need an accurate clock.</summary>
    public double? RemainingSeconds { get; init; }

    /// <summary>The seconds to wait before checking in again.</summary>
    public double? RetryAfterSeconds { get; init; }

    /// <summary>A human-readable reason why no task is available.</summary>
    public string? Reason { get; init; }
}
