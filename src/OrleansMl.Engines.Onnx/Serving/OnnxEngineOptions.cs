using OrleansMl.Contracts.Documents;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>The thread and memory settings with which ONNX Runtime runs models on this silo.</summary>
public sealed class OnnxEngineOptions
{
    /// <summary>
    /// Whether the vectorized evaluator serves the trees and linear models that the cluster trained. If false, ONNX Runtime serves every
    /// model. Default true.
    /// </summary>
    public bool UseVectorizedEvaluator { get; set; } = true;

    /// <summary>
    /// Threads that compute one operation of a model, including the calling thread. With a value above 1, every loaded model version starts
    /// its own threads, which compete for CPU time with other versions and with the silo. Default 1, which uses only the calling thread.
    /// </summary>
    [Range(1, 256)]
    public int IntraOpThreads { get; set; } = 1;

    /// <summary>
    /// Whether the threads of <c>Onnx:IntraOpThreads</c> spin (busy-wait) when idle. Spinning saves microseconds of latency but triples CPU
    /// usage. Default false.
    /// </summary>
    public bool AllowSpinning { get; set; }

    /// <summary>
    /// Whether each loaded model version keeps freed memory for reuse (an arena). Reusing memory speeds up models with large activations,
    /// but each version retains the memory of its largest call. Default false.
    /// </summary>
    public bool UseMemoryArena { get; set; }

    /// <summary>
    /// Whether each loaded model version preallocates one block of memory for all its activations. The block is planned separately for each input shape. Preallocation helps only
    /// if <c>Onnx:UseMemoryArena</c> is enabled and calls repeat the same input shapes. Default false.
    /// </summary>
    public bool UseMemoryPattern { get; set; }

    /// <summary>
    /// Maximum size of a model file, in bytes. Default 2 GiB − 1, which is the largest size that ONNX allows for a model stored in a single
    /// file.
    /// </summary>
    [Range(1, int.MaxValue)]
    public long MaxModelBytes { get; set; } = int.MaxValue;

    /// <summary>
    /// Maximum memory in bytes for the weights and the intermediate results of all models on the CPU. A call or a model that needs more is
    /// rejected. In a container, the default is 45% of the memory that the workers leave. Otherwise, there is no limit.
    /// </summary>
    [Range(1 << 20, 1L << 50)]
    public long? MaxMemoryBytes { get; set; }

    /// <summary>
    /// Timeout for loading a model. The model's warm-up gets its own timeout of the same length. A model that exceeds either timeout is
    /// rejected, so that it cannot block loading indefinitely. Default 60 s.
    /// </summary>
    [Range(0, 3_600, Above = true)]
    public TimeSpan LoadTimeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A model call may run directly on the caller's thread if it is expected to take less than this time.
    /// The estimate is the number of rows multiplied by the measured time for one row. A higher threshold lets slow models and large batches block the thread pool.
    /// Default 0.5 ms.
    /// </summary>
    [Range(0, 0.01)]
    public TimeSpan InlineThreshold { get; set; } = TimeSpan.FromMilliseconds(0.5);

    /// <summary>
    /// Number of calls that are timed after a model's warm-up. Their median duration is used to estimate whether a later
    /// call will finish within <c>Onnx:InlineThreshold</c>. Default 5.
    /// </summary>
    [Range(1, 1_000)]
    public int TimedCalls { get; set; } = 5;

    /// <summary>Maximum size in bytes of an output tensor that a model call may return. Default 256 MiB.</summary>
    [Range(1, int.MaxValue)]
    public long MaxOutputBytes { get; set; } = 256L * 1024 * 1024;
}
