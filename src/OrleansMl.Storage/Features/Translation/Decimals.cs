using OrleansMl.Storage.Features.Syntax;
using static System.FormattableString;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>
/// Decimal arithmetic on doubles. Rounding each result to its scale makes 0.1 + 0.2 equal 0.3, as in DuckDB, for up to 15 significant
/// digits; longer results keep a double's precision.
/// </summary>
internal static class Decimals
{
    public const int MaxScale = 22;

    private const double MaxExact = 1e15;

    /// <summary>Removes the rounding error of an operation whose exact result has this scale.</summary>
    public static double Snap(double value, int scale) =>
        IsExact(value, scale) ? (Units(value, scale) / Math.Pow(10, scale)) + 0.0 : value;

    public static double Remainder(double dividend, double divisor, int scale) =>
        IsExact(dividend, scale) && IsExact(divisor, scale)
            ? (Units(dividend, scale) % Units(divisor, scale) / Math.Pow(10, scale)) + 0.0
            : dividend % divisor;

    /// <summary>Rounds a decimal to fewer digits, halves away from zero.</summary>
    public static double Round(double value, int scale, int digits)
    {
        if (digits >= scale)
            return value;
        if (!IsExact(value, scale))
            return RoundDouble(value, digits);

        var kept = HalfAway(Units(value, scale) / Math.Pow(10, scale - digits));
        return (digits >= 0 ? kept / Math.Pow(10, digits) : kept * Math.Pow(10, -digits)) + 0.0;
    }

    /// <summary>Rounds a double by scaling it, halves away from zero.</summary>
    public static double RoundDouble(double value, long digits)
    {
        var factor = Math.Pow(10, Math.Abs((double)digits));
        var rounded =
            digits >= 0 ? HalfAway(value * factor) / factor : HalfAway(value / factor) * factor;
        if (double.IsFinite(rounded))
            return rounded;
        return digits >= 0 ? value : 0;
    }

    /// <summary>Converts a double to a decimal type.</summary>
    public static double Fit(double value, int precision, int scale)
    {
        var rounded = RoundDouble(value, scale) + 0.0;
        return Math.Abs(rounded) < Math.Pow(10, precision - scale)
            ? rounded
            : throw new SqlExpressionException(
                Invariant(
                    $"{SqlValueText.Format(value)} does not fit DECIMAL({precision}, {scale})"
                )
            );
    }

    public static double HalfAway(double value) => Math.Round(value, MidpointRounding.AwayFromZero);

    private static bool IsExact(double value, int scale) =>
        scale <= MaxScale && Math.Abs(value) * Math.Pow(10, scale) < MaxExact;

    private static double Units(double value, int scale) => HalfAway(value * Math.Pow(10, scale));
}
