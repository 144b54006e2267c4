namespace OrleansMl.Core.Averaging;

/// <summary>
/// The chunk of a model that aggregation loops hold at once. It keeps their memory independent of model size and, except for rules that compare
/// updates, of the update count.
/// </summary>
public static class RoundWindow
{
    /// <summary>Elements per window: 256 KiB of 32-bit floats or 512 KiB of sums. Windows start at multiples of this.</summary>
    public const int Elements = 65_536;

    /// <summary>Counts a model's windows. The last may be shorter.</summary>
    /// <param name="elements">The model's element count, at least 0.</param>
    public static long Count(long elements) => (elements + Elements - 1) / Elements;

    /// <summary>Returns a window's offset and length.</summary>
    /// <param name="window">From 0 to below <see cref="Count"/>.</param>
    public static (long Offset, int Elements) At(long window, long elements)
    {
        var offset = window * Elements;
        return (offset, (int)Math.Min(Elements, elements - offset));
    }
}
