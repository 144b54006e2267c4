using OrleansMl.Platform;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>
/// Bounds the fragmentation of the native heap. A worker keeps freed memory for the next step, but batches of varying shapes leave ever
/// more holes in it. Trimming after every step would spend too much time on page faults.
/// </summary>
internal sealed class HeapTrimmer
{
    private const double MaxGrowth = 1.15;

    /// <summary>The most resident bytes that one step has needed, starting from a trimmed heap.</summary>
    private long _needed;
    private bool _isTrimmed = true;

    /// <summary>Trims the heap if the process has grown well beyond what one step needs.</summary>
    public void AfterStep()
    {
        var resident = Environment.WorkingSet;
        if (_isTrimmed)
            _needed = Math.Max(_needed, resident);

        _isTrimmed = resident > MaxGrowth * _needed;
        if (_isTrimmed)
            NativeHeap.Trim();
    }
}
