using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>How models are loaded into ONNX Runtime.</summary>
public sealed class OnnxEngineOptions : ICheckedOptions
{
    /// <summary><c>cpu</c> or <c>cuda</c>; cuda needs the GPU build (<c>-p:Accelerator=cuda</c>). Default cpu.</summary>
    public string ExecutionProvider { get; set; } = "cpu";

    /// <summary>The GPU index, with cuda. Default 0.</summary>
    [Range(0, 255)]
    public int DeviceId { get; set; }

    /// <summary>
    /// Threads per operation, including the calling thread. A value above 1 starts threads for every loaded version, which compete with
    /// each other and with the silo. Default 1: only the calling thread.
    /// </summary>
    [Range(1, 256)]
    public int IntraOpThreads { get; set; } = 1;

    /// <summary>Threads across operations. Default 1.</summary>
    [Range(1, 256)]
    public int InterOpThreads { get; set; } = 1;

    /// <summary>Whether idle threads of the two pools spin. Spinning saves microseconds of latency and triples CPU usage. Default false.</summary>
    public bool AllowSpinning { get; set; }

    /// <summary>
    /// Whether each session keeps an arena of freed memory. Faster for large activations, but each version retains the memory of its
    /// largest call. Default false.
    /// </summary>
    public bool UseMemoryArena { get; set; }

    /// <summary>
    /// Whether each session preallocates one block for all activations of a shape. Helps only with the arena and repeated shapes. Default
    /// false.
    /// </summary>
    public bool UseMemoryPattern { get; set; }

    /// <summary>Largest model file, in bytes. Default 2 GiB − 1, the format's own limit without external data.</summary>
    [Range(1, int.MaxValue)]
    public long MaxModelBytes { get; set; } = int.MaxValue;

    /// <summary>
    /// Timeout for loading a model, and separately for its warm-up. A model that exceeds it is rejected, so it cannot block its loader
    /// indefinitely. Default 60 s.
    /// </summary>
    [Range(0, 3_600, Above = true)]
    public TimeSpan LoadTimeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A call may run inline on the caller's thread if its row count times the measured duration of a one-row call is below this. A
    /// larger value lets slow models and large batches block the thread pool. Default 0.5 ms.
    /// </summary>
    [Range(0, 0.01)]
    public TimeSpan InlineThreshold { get; set; } = TimeSpan.FromMilliseconds(0.5);

    /// <summary>Calls timed after the warm-up; their median is used. Default 5.</summary>
    [Range(1, 1_000)]
    public int TimedCalls { get; set; } = 5;

    /// <summary>Maximum size in bytes of an output tensor that is copied out of a call. Default 256 MiB.</summary>
    [Range(1, int.MaxValue)]
    public long MaxOutputBytes { get; set; } = 256L * 1024 * 1024;

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (ExecutionProvider is not ("cpu" or "cuda"))
            yield return $"{nameof(ExecutionProvider)}: expected cpu or cuda, got {ExecutionProvider}.";
    }
}
