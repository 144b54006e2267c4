namespace OrleansMl.Federated.Core.Rounds.FixedPoint;

/// <summary>Represents update scalars, such as weights and losses, in units of 2⁻⁴⁸, so that their sum is order-independent.</summary>
public static class ExactScalar
{
    private const int Bits = 48;

    /// <summary>Magnitudes at or above this are rejected, which leaves room to sum 2³² values.</summary>
    private const double Limit = 1L << 46;

    /// <summary>Converts to fixed point, rounding half to even.</summary>
    /// <param name="value">Finite, below 2⁴⁶ in magnitude.</param>
    public static Int128 Of(double value) =>
        Math.Abs(value) < Limit
            ? (Int128)Math.Round(Math.ScaleB(value, Bits), MidpointRounding.ToEven)
            : throw new ArgumentOutOfRangeException(
                nameof(value),
                value,
                "A value in a fixed-point sum must be finite and have a magnitude below 2^46."
            );

    /// <summary>Converts a sum to the nearest double.</summary>
    public static double ToDouble(Int128 sum) => Math.ScaleB((double)sum, -Bits);
}
