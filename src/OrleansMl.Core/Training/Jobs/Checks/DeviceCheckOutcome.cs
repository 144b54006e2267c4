using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Jobs.Checks;

/// <summary>The result of a <see cref="DeviceCheckJob"/>.</summary>
/// <param name="ValuesPath">The file with the computed FP32 values.</param>
/// <param name="ExamplesPerSecond">The speed after a warm-up.</param>
public sealed record DeviceCheckOutcome(string ValuesPath, double ExamplesPerSecond) : WorkerOutcome
{
    /// <summary>Why the work fell back to the CPU, or null if it did not.</summary>
    public string? Fallback { get; init; }

    /// <summary>Writes a measurement into a job's scratch directory.</summary>
    public static DeviceCheckOutcome Write(DeviceCheckJob job, Measurement measurement)
    {
        var folder = Directory.CreateDirectory(job.ScratchDirectory);
        var path = Path.Combine(folder.FullName, "values.f32");
        File.WriteAllBytes(path, MemoryMarshal.AsBytes(measurement.Values.AsSpan()));
        return new DeviceCheckOutcome(path, measurement.ExamplesPerSecond);
    }

    /// <summary>Reads the measurement.</summary>
    public Measurement Read() =>
        new(
            MemoryMarshal.Cast<byte, float>(File.ReadAllBytes(ValuesPath).AsSpan()).ToArray(),
            ExamplesPerSecond
        );
}
