namespace OrleansMl.Core.Numerics;

/// <summary>The numbers that sources commonly write in place of a missing value.</summary>
internal static class Sentinels
{
    private static readonly double[] WithEitherSign =
    [
        999,
        999.9,
        9_999,
        9_999.9,
        99_999,
        999_999,
        9_999_999,
        99_999_999,
        999_999_999,
        short.MaxValue,
        -short.MinValue,
        ushort.MaxValue,
        int.MaxValue,
        -(double)int.MinValue,
    ];

    /// <summary>Returns whether a value is such a code. Only its context shows whether it is also meant as one.</summary>
    public static bool Include(double value) =>
        value is -1 or -99 || WithEitherSign.Contains(Math.Abs(value));
}
