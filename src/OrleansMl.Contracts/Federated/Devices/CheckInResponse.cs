namespace OrleansMl.Contracts.Federated;

/// <summary>The server's response when a device checks in. The response contains either a task or the time to wait before the next check-in.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CheckInResponse")]
public sealed record CheckInResponse
{
    /// <summary>
    /// The task ID, or null if no task is available. The device includes this ID in its later requests for the same round.
    /// </summary>
    [Id(0)]
    public string? Task { get; init; }

    /// <summary>The job.</summary>
    [Id(1)]
    public string? Job { get; init; }

    /// <summary>The round.</summary>
    [Id(2)]
    public int? Round { get; init; }

    /// <summary>The plan that the device executes.</summary>
    [Id(3)]
    public DevicePlan? Plan { get; init; }

    /// <summary>
    /// The group of devices that mask their updates together in secure aggregation. The device's cryptographic keys are valid only within
    /// this group.
    /// </summary>
    [Id(4)]
    public string? Group { get; init; }

    /// <summary>The weights from which the device starts.</summary>
    [Id(5)]
    public BaseWeights? Base { get; init; }

    /// <summary>The round's deadline, by the server's clock.</summary>
    [Id(6)]
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>
    /// The number of seconds until the round's deadline. A device can rely on this value even if its clock is wrong.
    /// </summary>
    [Id(7)]
    public double? RemainingSeconds { get; init; }

    /// <summary>The seconds to wait before checking in again.</summary>
    [Id(8)]
    public double? RetryAfterSeconds { get; init; }

    /// <summary>A human-readable reason why no task is available.</summary>
    [Id(9)]
    public string? Reason { get; init; }

    /// <summary>The device's number, if a backend relays its requests. It replaces the number that the device got when it enrolled.</summary>
    [Id(10)]
    public long? Device { get; init; }
}
