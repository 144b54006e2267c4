namespace OrleansMl.Core.Numerics;

/// <summary>The numbers that sources commonly write in place of a missing value.</summary>
internal static class Sentinels
{
    /// <summary>Among counts up to this size, -1 may well be meant, as for a returned item.</summary>
    public const double MaxSmallCount = 5;

    // What libraries for 1-Wire thermometers return for a disconnected sensor.
    private const double Disconnected = -127;

    /// <summary>A field of nines, or the largest value of an integer type. They occur with either sign.</summary>
    private static readonly double[] FullFields =
    [
        999,
        9_999,
        99_999,
        999_999,
        9_999_999,
        99_999_999,
        999_999_999,
        short.MaxValue,
        ushort.MaxValue,
        int.MaxValue,
    ];

    /// <summary>Returns whether a value of a table is such a code. Only its context shows whether it is also meant as one.</summary>
    public static bool Include(double value) =>
        value is -1 or -99
        || Math.Abs(value) is 999.9 or 9_999.9 or -short.MinValue or -(double)int.MinValue
        || FullFields.Contains(Math.Abs(value));

    /// <summary>Returns whether a device sends a value to report an error. Devices add decimals to their codes, and -1 is an ordinary reading.</summary>
    public static bool IsDeviceError(double value) =>
        Math.Truncate(value) is -99 or Disconnected
        || value is short.MinValue or int.MinValue
        || Math.Truncate(Math.Abs(value)) is uint.MaxValue
        || FullFields.Contains(Math.Truncate(Math.Abs(value)));

    /// <summary>Returns whether a value is meant as a code among others of a typical size that are never nearly as negative.</summary>
    public static bool IsNegativeCode(double value, double typical) =>
        value < 0 && typical > MaxSmallCount && Include(value);
}
