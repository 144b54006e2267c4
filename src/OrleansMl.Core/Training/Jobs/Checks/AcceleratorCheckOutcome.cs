using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Jobs.Checks;

/// <summary>The result of an <see cref="AcceleratorCheckJob"/>.</summary>
/// <param name="ValuesPath">The file with the computed FP32 values.</param>
/// <param name="ExamplesPerSecond">The speed after a warm-up.</param>
public sealed record AcceleratorCheckOutcome(string ValuesPath, double ExamplesPerSecond)
    : WorkerOutcome
{
    /// <summary>Why the work fell back to the CPU, or null if it did not.</summary>
    public string? Fallback { get; init; }

    /// <summary>Returns the measurement, given the contents of <see cref="ValuesPath"/>.</summary>
    public Measurement ToMeasurement(ReadOnlySpan<byte> values) =>
        new(MemoryMarshal.Cast<byte, float>(values).ToArray(), ExamplesPerSecond);
}
