namespace OrleansMl.Core.Numerics;

/// <summary>The numbers that sources commonly write in place of a missing value.</summary>
internal static class Sentinels
{
    /// <summary>Among counts up to this size, -1 may well be meant, as for a returned item.</summary>
    public const double MaxSmallCount = 5;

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

    /// <summary>Returns whether a value is meant as a code among others of a typical size that are never nearly as negative.</summary>
    public static bool IsNegativeCode(double value, double typical) =>
        value < 0 && typical > MaxSmallCount && Include(value);
}
