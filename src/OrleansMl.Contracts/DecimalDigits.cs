using System.Globalization;

namespace OrleansMl.Contracts;

internal static class DecimalDigits
{
    /// <summary>Rounds a number to 15 significant digits, so that 0.1 is 0.1. A cast keeps the error of the binary fraction.</summary>
    /// <exception cref="OverflowException">The number is too large, or not finite.</exception>
    public static decimal ToDecimal(double number)
    {
        if (!double.IsFinite(number))
            return (decimal)number;

        Span<char> text = stackalloc char[32];
        number.TryFormat(text, out var length, "G15", CultureInfo.InvariantCulture);
        return decimal.Parse(text[..length], NumberStyles.Float, CultureInfo.InvariantCulture);
    }
}
