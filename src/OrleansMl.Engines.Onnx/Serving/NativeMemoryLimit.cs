using Google.Protobuf;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Graphs.Running;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Bounds the runtime's memory, so that an oversized call or model fails before the kernel kills the process. Thread-safe.</summary>
/// <remarks>
/// All sessions allocate from one arena, because only an arena fails cleanly at a limit. The arena cannot see the copies that loading
/// makes, so loads are admitted by an estimate. It never merges its free blocks, so a rejected allocation proves nothing until the call
/// has run alone in an emptied arena.
/// </remarks>
internal sealed class NativeMemoryLimit
{
    private const string Option = $"Onnx:{nameof(OnnxEngineOptions.MaxMemoryBytes)}";

    // Other slow calls wait as long as a call waits to run alone.
    private static readonly TimeSpan MaxWaitToRunAlone = TimeSpan.FromSeconds(5);

    private static readonly ReaderWriterLockSlim s_slowCalls = new();
    private static readonly Lazy<InferenceSession> s_identity = new(OpenIdentity);
    private static readonly Lock s_creation = new();
    private static NativeMemoryLimit? s_instance;

    private readonly object _gate = new();
    private long _loading;
    private long _weights;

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

    /// <summary>Marks the start of a call that may need much memory. The same thread must call <see cref="ExitSlowCall"/>.</summary>
    public static void EnterSlowCall() => s_slowCalls.EnterReadLock();

    public static void ExitSlowCall() => s_slowCalls.ExitReadLock();

    /// <summary>Counts the weights of a session that was opened, or with a negative number, closed.</summary>
    public void AddWeights(long bytes) => Interlocked.Add(ref _weights, bytes);

    /// <summary>Repeats a call that the arena rejected, after emptying the arena, and if possible without other slow calls.</summary>
    /// <param name="ownWeights">The size of the called model's weights.</param>
    /// <param name="mayWait">Whether the thread may wait for other calls to end.</param>
    /// <exception cref="InvalidInputException">The call can never fit.</exception>
    /// <exception cref="UnavailableException">Other models have the memory.</exception>
    public T Retry<T>(Func<T> call, long ownWeights, bool mayWait)
    {
        var isAlone = s_slowCalls.TryEnterWriteLock(mayWait ? MaxWaitToRunAlone : TimeSpan.Zero);
        try
        {
            ReleaseFreeBlocks();
            return call();
        }
        catch (OnnxRuntimeException error)
            when (isAlone && OnnxErrors.FindMissingBytes(error) is { } missing)
        {
            var others =
                Interlocked.Read(ref _weights) - ownWeights + Interlocked.Read(ref _loading);
            if (missing > others)
                throw new InvalidInputException(
                    $"the model needs at least {Bytes + missing - others:N0} bytes for this request, but this silo allows its models {Bytes:N0} bytes ({Option}). Send fewer or smaller rows.",
                    error
                );

            throw Unavailable(
                $"the request needs at least {missing:N0} bytes more than the other models on this silo leave ({Option}). Send fewer or smaller rows, or unload a model.",
                error
            );
        }
        finally
        {
            if (isAlone)
                s_slowCalls.ExitWriteLock();
        }
    }

    /// <summary>Returns the error for an allocation that the arena rejected.</summary>
    public static Exception Reject(long requestedBytes, Exception error) =>
        requestedBytes > s_instance?.Bytes
            ? new InvalidInputException(
                $"the model needs {requestedBytes:N0} bytes for one intermediate result, but this silo allows its models {s_instance.Bytes:N0} bytes ({Option}). Send fewer or smaller rows.",
                error
            )
            : Unavailable(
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
            ReleaseFreeBlocks();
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

    // The inner exception tells the batcher to try the requests separately.
    private static UnavailableException Unavailable(string message, Exception error) =>
        new(message, new InsufficientMemoryException(error.Message, error));

    // The runtime shrinks an arena only at the end of a run. This run has no rows, so it succeeds even if the arena is full.
    private static void ReleaseFreeBlocks()
    {
        var session = s_identity.Value;
        using var options = new RunOptions();
        Shrink(options);
        using var input = OrtValue.CreateTensorValueFromMemory(new float[1], [0]);
        session.Run(options, session.InputNames, [input], session.OutputNames).Dispose();
    }

    private static InferenceSession OpenIdentity()
    {
        var graph = new GraphProto { Name = "shrink" };
        graph.Input.Add(GraphValues.Batched("x", TensorProto.Types.DataType.Float, []));
        graph.Output.Add(GraphValues.Batched("y", TensorProto.Types.DataType.Float, []));
        graph.Node.Add(
            new NodeProto
            {
                OpType = "Identity",
                Input = { "x" },
                Output = { "y" },
            }
        );
        var model = new ModelProto { IrVersion = 8, Graph = graph };
        model.OpsetImport.Add(new OperatorSetIdProto { Version = 17 });

        using var options = new SessionOptions { IntraOpNumThreads = 1 };
        Apply(options);
        return new InferenceSession(model.ToByteArray(), options);
    }
}
