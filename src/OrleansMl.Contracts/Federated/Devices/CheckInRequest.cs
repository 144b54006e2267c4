namespace OrleansMl.Contracts.Federated;

/// <summary>A device's request for a task.</summary>
public sealed record CheckInRequest
{
    /// <summary>The protocol version that the device uses: 1.</summary>
    public int Protocol { get; init; } = 1;

    /// <summary>The job for which the device requests a task; null for any job.</summary>
    public string? Job { get; init; }

    /// <summary>The features that the device supports in addition to plain updates, such as <c>int8</c> or <c>secure</c>.</summary>
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    /// <summary>How long the request waits for a task, 0 to 60 seconds.</summary>
    public int WaitSeconds { get; init; }
}
