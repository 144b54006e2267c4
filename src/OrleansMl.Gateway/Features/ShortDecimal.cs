using System.Globalization;

namespace OrleansMl.Gateway.Features;

/// <summary>Formats numbers with few decimals, the common case, several times faster than general shortest round-trip formatting and with identical output.</summary>
internal static class ShortDecimal
{
    /// <summary>The maximum output length in bytes.</summary>
    public const int MaxLength = 24;

    private const int Scale = 1_000;
    private const int Decimals = 3;

    // Distinct decimals of up to 15 digits never parse to the same double.
    private const double MaxScaled = 1e15;

    /// <summary>Writes a number. Returns false if it has too many digits.</summary>
    public static bool TryWrite(double value, Span<byte> target, out int written)
    {
        written = 0;
        var scaled = value * Scale;
        if (
            !(Math.Abs(scaled) < MaxScaled)
            || scaled != Math.Truncate(scaled)
            || scaled / Scale != value
            || (value == 0 && double.IsNegative(value))
        )
            return false;
        if (value < 0)
            target[written++] = (byte)'-';
        var (whole, part) = Math.DivRem((long)Math.Abs(scaled), Scale);
        whole.TryFormat(target[written..], out var digits, default, CultureInfo.InvariantCulture);
        written += digits;
        if (part == 0)
            return true;
        target[written++] = (byte)'.';
        for (var i = Decimals; i > 0; i--, part /= 10)
            target[written + i - 1] = (byte)('0' + (part % 10));
        written += Decimals;
        while (target[written - 1] == '0')
            written--;
        return true;
    }
}
