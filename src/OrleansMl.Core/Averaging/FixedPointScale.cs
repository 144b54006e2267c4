namespace OrleansMl.Core.Averaging;

/// <summary>
/// Chooses the unit of a round's sums, <c>2^−bits</c>: the smallest that the 64-bit range and exact conversion allow. It is fixed when the
/// round opens, from the bounds on its updates.
/// </summary>
public static class FixedPointScale
{
    /// <summary>The default bound on a weight's change in one update. Healthy training stays far below it; exceeding it indicates divergence.</summary>
    public const double UsualValue = 1_024;

    /// <summary>With a coarser unit than 2⁻²⁰ small changes would vanish.</summary>
    public const int MinBits = 20;

    private const int ContributionBits = 50;
    private const int SumBits = 62;

    /// <summary>Computes the number of fractional bits for a round.</summary>
    /// <param name="maxCoefficient">The largest coefficient of an update; over 0, finite.</param>
    /// <param name="maxValue">The largest magnitude in an update; over 0, finite.</param>
    /// <param name="updates">The maximum number of updates summed, at least 1.</param>
    /// <returns>At least <see cref="MinBits"/>.</returns>
    /// <exception cref="ArgumentException">The unit would be coarser than 2⁻²⁰.</exception>
    public static int Bits(double maxCoefficient, double maxValue, int updates)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(maxCoefficient);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(maxValue);
        ArgumentOutOfRangeException.ThrowIfLessThan(updates, 1);
        var largest = maxCoefficient * maxValue;
        if (!double.IsNormal(largest))
            throw new ArgumentException(
                $"Cannot compute a fixed-point scale: the largest aggregation weight times the largest update value is too large, too small or NaN ({maxCoefficient} * {maxValue}).",
                nameof(maxCoefficient)
            );
        var bits = Math.Min(
            ContributionBits - LogCeiling(largest),
            SumBits - LogCeiling(largest) - LogCeiling(updates)
        );
        if (bits < MinBits)
            throw new ArgumentException(
                $"The updates cannot be summed precisely enough: the fixed-point resolution would be 2^{-bits}, but must be 2^-{MinBits} or finer. Updates have aggregation weights of up to {maxCoefficient} and values of up to {maxValue}. Reduce the number of updates (currently {updates}) or the maximum number of examples per update.",
                nameof(maxCoefficient)
            );
        // A finer scale gains nothing, and the cap keeps 2^bits finite.
        return Math.Min(bits, 1_000);
    }

    /// <summary>Checks whether an update can be summed without overflow. One that cannot must be rejected before it counts.</summary>
    /// <param name="largest">The largest magnitude in the update.</param>
    /// <param name="bits">The round's scale.</param>
    /// <param name="updates">The round's maximum number of updates.</param>
    public static bool Fits(float largest, double coefficient, int bits, int updates) =>
        Math.Abs(largest * coefficient) * Unit(bits)
        <= Math.Min(
            Math.ScaleB(1, ContributionBits),
            Math.ScaleB(1, SumBits - LogCeiling(updates))
        );

    /// <summary><c>2^bits</c>, exactly.</summary>
    internal static double Unit(int bits) => Math.ScaleB(1, bits);

    /// <summary>Computes ceil(log2(value)) exactly.</summary>
    private static int LogCeiling(double value)
    {
        var exponent = Math.ILogB(value);
        return Math.ScaleB(1, exponent) < value ? exponent + 1 : exponent;
    }
}
