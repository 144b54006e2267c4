namespace OrleansMl.Contracts.Federated;

/// <summary>A device's request for a task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CheckInRequest")]
public sealed record CheckInRequest
{
    /// <summary>The version of the device protocol that the device uses. The current protocol version is 1.</summary>
    [Id(0)]
    public int Protocol { get; init; } = 1;

    /// <summary>The job for which the device requests a task, or null to accept a task from any job.</summary>
    [Id(1)]
    public string? Job { get; init; }

    /// <summary>
    /// The optional protocol features that the device supports, such as <c>int8</c> (quantized updates) or <c>secure</c> (secure
    /// aggregation).
    /// </summary>
    [Id(2)]
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    /// <summary>How long the request waits for a task, 0 to 60 seconds.</summary>
    [Id(3)]
    public int WaitSeconds { get; init; }

    /// <summary>The memory that the device can spend on a training graph, or null for no limit.</summary>
    [Id(4)]
    public long? MemoryBytes { get; init; }

    /// <summary>The ONNX operators that the device's runtime has, or null if it has all of them.</summary>
    [Id(5)]
    public IReadOnlyList<string>? Operators { get; init; }

    /// <summary>Why the device cannot train, or null if it can. Send it together with the capability <c>measure_only</c>.</summary>
    [Id(10)]
    public DeviceDecline? Declined { get; init; }
}
