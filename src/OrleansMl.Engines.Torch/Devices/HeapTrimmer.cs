using OrleansMl.Platform;

namespace OrleansMl.Engines.Torch.Devices;

/// <summary>
/// Bounds the fragmentation of the native heap. A worker keeps freed memory for the next step, but batches of varying shapes leave ever
/// more holes in it. Trimming after every step would spend too much time on page faults.
/// </summary>
internal sealed class HeapTrimmer
{
    private const double MaxGrowth = 1.15;

    /// <summary>The resident bytes after the first step since the heap was trimmed.</summary>
    private long? _needed;

    /// <summary>Trims the heap if the process has grown well beyond what one step needs.</summary>
    public void AfterStep()
    {
        var resident = Environment.WorkingSet;
        if (resident <= MaxGrowth * (_needed ??= resident))
            return;

        NativeHeap.Trim();
        _needed = null;
    }
}
