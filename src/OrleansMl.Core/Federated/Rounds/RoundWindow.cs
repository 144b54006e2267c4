namespace OrleansMl.Core.Federated.Rounds;

/// <summary>
/// The piece of a model that a round's loops hold at once: the memory that they need doesn't grow with the model, nor, but for
/// rules that compare updates, with their number.
/// </summary>
public static class RoundWindow
{
    /// <summary>Elements of a window: 256 KiB of 32-bit floats, 512 KiB of sums. A window begins at a multiple of it.</summary>
    public const int Elements = 65_536;

    /// <summary>Windows of a model; the last may be shorter.</summary>
    /// <param name="elements">Of the model, at least 0.</param>
    public static long Count(long elements) => (elements + Elements - 1) / Elements;

    /// <summary>Where a window begins and how many elements it has.</summary>
    /// <param name="window">From 0 to below <see cref="Count"/>.</param>
    /// <param name="elements">Of the model.</param>
    public static (long Offset, int Elements) At(long window, long elements)
    {
        var offset = window * Elements;
        return (offset, (int)Math.Min(Elements, elements - offset));
    }
}
