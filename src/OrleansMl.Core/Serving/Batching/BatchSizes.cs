using System.Numerics;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>Buckets batch sizes: one bucket per size up to 64, then one per power of two. This bounds per-size state regardless of what callers send.</summary>
public static class BatchSizes
{
    private const int Exact = 64;
    private const int ExactBits = 6;

    /// <summary>The number of buckets.</summary>
    public const int Count = Exact + 31 - ExactBits;

    /// <summary>Returns a row count's zero-based bucket.</summary>
    public static int ClassOf(long rows)
    {
        if (rows <= Exact)
            return (int)Math.Max(rows, 1) - 1;
        var bits = 64 - BitOperations.LeadingZeroCount((ulong)rows - 1);
        return Math.Min(Exact + bits - ExactBits - 1, Count - 1);
    }

    /// <summary>Returns the largest size in a bucket.</summary>
    public static int LargestOf(int sizeClass) =>
        sizeClass < Exact ? sizeClass + 1
        : sizeClass >= Count - 1 ? int.MaxValue
        : 1 << (sizeClass - Exact + ExactBits + 1);
}
