using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Bounds the runtime's memory, so that an oversized call or model fails before the kernel kills the process. Thread-safe.</summary>
/// <remarks>
/// All sessions allocate from one arena, because only an arena fails cleanly at a limit. The arena cannot see the copies that loading
/// makes, so loads are admitted by an estimate.
/// </remarks>
internal sealed class NativeMemoryLimit
{
    private const string Option = $"Onnx:{nameof(OnnxEngineOptions.MaxMemoryBytes)}";

    private static readonly Lock s_creation = new();
    private static NativeMemoryLimit? s_instance;

    private readonly object _gate = new();
    private long _loading;

    private NativeMemoryLimit(long bytes)
    {
        Bytes = bytes;
        OnnxNativeApi.RegisterArena(bytes);
    }

    public long Bytes { get; }

    /// <summary>Returns the process's limit. The runtime accepts only one shared arena, so the first size applies.</summary>
    public static NativeMemoryLimit Of(long bytes)
    {
        lock (s_creation)
            return s_instance ??= new(bytes);
    }

    /// <summary>Makes a session allocate from the arena. Its weights count towards the limit, but are freed with the session.</summary>
    public static void Apply(SessionOptions options)
    {
        options.AddSessionConfigEntry("session.use_env_allocators", "1");
        options.AddSessionConfigEntry("session.use_device_allocator_for_initializers", "1");
    }

    /// <summary>Makes a run return the arena's free memory to the system when it ends.</summary>
    public static void Shrink(RunOptions options) =>
        options.AddRunConfigEntry("memory.enable_memory_arena_shrinkage", "cpu:0");

    /// <summary>Returns the error for an allocation that the arena rejected.</summary>
    public static Exception Reject(long requestedBytes, Exception error) =>
        requestedBytes > s_instance?.Bytes
            ? new InvalidInputException(
                $"the model needs {requestedBytes:N0} bytes for one intermediate result, but this silo allows its models {s_instance.Bytes:N0} bytes ({Option}). Send fewer or smaller rows.",
                error
            )
            : new UnavailableException(
                $"not enough memory is currently available for the model ({Option}). Retry later, or send fewer or smaller rows.",
                error
            );

    /// <summary>Runs a load once it fits together with the other loads in progress.</summary>
    /// <exception cref="InvalidInputException">It can never fit.</exception>
    public T Load<T>(string name, long peakBytes, Func<T> load)
    {
        if (peakBytes > Bytes)
            throw new InvalidInputException(
                $"{name} needs about {peakBytes:N0} bytes of memory to load, but this silo allows its models {Bytes:N0} bytes ({Option}). Give the silo more memory, or use a smaller model."
            );

        lock (_gate)
        {
            while (_loading + peakBytes > Bytes)
                Monitor.Wait(_gate);
            _loading += peakBytes;
        }

        try
        {
            return load();
        }
        finally
        {
            lock (_gate)
            {
                _loading -= peakBytes;
                Monitor.PulseAll(_gate);
            }
        }
    }
}
