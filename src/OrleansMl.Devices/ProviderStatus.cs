namespace OrleansMl.Devices;

/// <summary>Where a <see cref="Device"/> trains.</summary>
public sealed record ProviderStatus
{
    internal const string Cpu = "CPUExecutionProvider";

    /// <summary>
    /// ONNX Runtime's name of the execution provider. It is <c>CPUExecutionProvider</c> until the provider of
    /// <see cref="DeviceOptions.AppendProvider"/> has passed its check, and after a fallback.
    /// </summary>
    public string Name { get; init; } = Cpu;

    /// <summary>The largest relative difference from the CPU's results in the provider's checks, at most 0.001. Null on the CPU.</summary>
    public double? Difference { get; init; }

    /// <summary>Why the device does not use the requested provider, or null.</summary>
    public string? FallbackReason { get; init; }
}
