using System.Numerics;

namespace OrleansMl.Core.Serving.Acceleration;

/// <summary>
/// The sizes to which a GPU's batches and texts are padded: the powers of two below a maximum, and the maximum. Each new shape would cost a
/// cuDNN algorithm search or a shader compilation.
/// </summary>
public static class PaddedSizes
{
    /// <summary>Returns the smallest padded size that holds a size of at most <paramref name="max"/>.</summary>
    public static int RoundUp(int size, int max) =>
        (int)Math.Min(BitOperations.RoundUpToPowerOf2((uint)size), (uint)max);

    /// <summary>Returns all sizes in ascending order; none for a maximum of 0.</summary>
    public static IEnumerable<int> UpTo(int max)
    {
        for (var size = 1L; size < max; size *= 2)
            yield return (int)size;
        if (max > 0)
            yield return max;
    }
}
