namespace OrleansMl.Storage.Tracking;

/// <summary>Encodes doubles as integers with the same order, so that both databases store, compare and index NaN and the infinities alike.</summary>
internal static class MetricValue
{
    /// <summary>Sorts after every number.</summary>
    public const long NaN = long.MaxValue;

    public static long Encode(double value)
    {
        if (double.IsNaN(value))
            return NaN;

        var magnitude = BitConverter.DoubleToInt64Bits(Math.Abs(value));
        return value < 0 ? -magnitude : magnitude;
    }

    public static double Decode(long stored) =>
        stored == NaN
            ? double.NaN
            : Math.CopySign(BitConverter.Int64BitsToDouble(Math.Abs(stored)), stored);
}
