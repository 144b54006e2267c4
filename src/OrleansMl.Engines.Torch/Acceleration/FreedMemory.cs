using OrleansMl.Platform;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>
/// Returns unused memory to the operating system between the phases of a run. Otherwise their peaks add up: the managed heap, LibTorch's
/// heap and that of ONNX Runtime's loading thread each keep what they have freed, and none can use another's.
/// </summary>
internal static class FreedMemory
{
    /// <summary>For smaller weights, collecting costs more than it saves.</summary>
    private const long MinBytes = 16 << 20;

    /// <summary>Releases managed memory after weights of the given size were copied.</summary>
    public static void Collect(long copiedBytes)
    {
        if (copiedBytes >= MinBytes)
            GC.Collect(
                GC.MaxGeneration,
                GCCollectionMode.Aggressive,
                blocking: true,
                compacting: true
            );
    }

    /// <summary>Releases native memory too. Between steps, that would only cause page faults.</summary>
    public static void Release(long copiedBytes)
    {
        Collect(copiedBytes);
        if (copiedBytes >= MinBytes)
            NativeHeap.Trim();
    }
}
