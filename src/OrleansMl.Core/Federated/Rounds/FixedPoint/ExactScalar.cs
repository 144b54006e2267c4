namespace OrleansMl.Core.Federated.Rounds.FixedPoint;

/// <summary>Numbers of updates – weights, losses – in units of 2⁻⁴⁸, so that their sum doesn't depend on the order.</summary>
public static class ExactScalar
{
    private const int Bits = 48;

    /// <summary>Magnitudes from here on are refused: 2³² of them can still be added.</summary>
    private const double Limit = 1L << 46;

    /// <summary>A number in these units, rounded half to even.</summary>
    /// <param name="value">Finite, below 2⁴⁶ in magnitude.</param>
    public static Int128 Of(double value) =>
        Math.Abs(value) < Limit
            ? (Int128)Math.Round(Math.ScaleB(value, Bits), MidpointRounding.ToEven)
            : throw new ArgumentOutOfRangeException(
                nameof(value),
                value,
                "A value in a fixed-point sum must be finite and have a magnitude below 2^46."
            );

    /// <summary>The nearest number to a sum.</summary>
    public static double ToDouble(Int128 sum) => Math.ScaleB((double)sum, -Bits);
}
