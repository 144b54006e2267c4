using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Devices;

/// <summary>The optional settings of a <see cref="Device"/>.</summary>
public sealed record DeviceOptions
{
    /// <summary>The token that lets a new device enrol. A local cluster without API keys needs none.</summary>
    public string? EnrolmentToken { get; init; }

    /// <summary>Up to 16 labels by which jobs select devices, such as <c>platform: android</c>.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>
    /// Returns whether the device may work now, for example while it is charging on an unmetered network. It is called on a background
    /// thread before each check-in, during the model's download and before each training step, so it must be quick.
    /// </summary>
    public Func<bool>? MayTrain { get; init; }

    /// <summary>The memory available for training. The device declines a job whose estimate is higher, and uses the rest to cache a frozen encoder's outputs. By default, there is no limit, and the cache takes 64 MiB.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>The operators of a reduced ONNX Runtime build. The device declines a job that needs others. By default, all are available.</summary>
    public IReadOnlyList<string>? Operators { get; init; }

    /// <summary>Opens the file from <c>oml model devices export</c>, with which the device predicts until it has downloaded the alias's version.</summary>
    public Func<Stream>? BundledModel { get; init; }

    /// <summary>
    /// The columns that this version of the app can supply. The device keeps its model version if a new one requires others. By default,
    /// they are those of its current version, and of the first and last of <see cref="Device.Examples"/>.
    /// </summary>
    public IReadOnlyCollection<string>? Columns { get; init; }

    /// <summary>The number of threads that ONNX Runtime uses, 1 to 256. The default is 1.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>
    /// Adds an execution provider to each session that trains, as in <c>options => options.AppendExecutionProvider_CoreML()</c>. The app
    /// references the provider's package. The device falls back to the CPU if this throws, or if the provider fails or differs from the
    /// CPU; see <see cref="Device.Provider"/>. By default, the device trains on the CPU.
    /// </summary>
    public Action<SessionOptions>? AppendProvider { get; init; }

    /// <summary>
    /// How long a check-in waits for a task, 0 to 60 s. By default, <see cref="Device.TakePartAsync"/> does not wait, and
    /// <see cref="Device.RunAsync"/> waits 15 s.
    /// </summary>
    public TimeSpan? LongPollTimeout { get; init; }

    /// <summary>Proof from the platform that the app is genuine, for clusters that check it.</summary>
    public string? Attestation { get; init; }

    /// <summary>Returns the certified key for a device number. Only jobs with <c>secure.mode: active</c> need it.</summary>
    public Func<long, IDeviceIdentity>? Identity { get; init; }

    /// <summary>The handler that sends requests: the platform's own, or one that passes them to your backend. The device does not dispose it.</summary>
    public HttpMessageHandler? MessageHandler { get; init; }

    /// <summary>The clock for timeouts and for the waits between check-ins.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Returns a message about a setting that is out of range, or null.</summary>
    internal string? FindError() =>
        Threads is < 1 or > 256 ? Invariant($"{nameof(Threads)} must be 1 to 256, got {Threads}.")
        : MemoryBytes < 1 ? Invariant($"{nameof(MemoryBytes)} must be positive, got {MemoryBytes}.")
        : LongPollTimeout?.TotalSeconds is < 0 or > 60
            ? Invariant($"{nameof(LongPollTimeout)} must be 0 to 60 s, got {LongPollTimeout}.")
        : null;

    /// <summary>Returns why these limits rule out a job's graph, or null if they do not.</summary>
    internal string? FindUnmetRequirement(DeviceGraph graph)
    {
        if (graph.MemoryBytes > MemoryBytes)
            return Invariant(
                $"The job needs {graph.MemoryBytes:N0} bytes of memory, but this device offers {MemoryBytes:N0}."
            );

        return
            Operators is not null && graph.Operators.Except(Operators).ToList() is [_, ..] missing
            ? $"The job needs operators that this device lacks: {string.Join(", ", missing)}."
            : null;
    }
}
