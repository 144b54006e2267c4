namespace OrleansMl.Core.Federated.Rounds.FixedPoint;

/// <summary>
/// The unit of a round's sums, <c>2^−bits</c>: as small as the range of a 64-bit sum and the exact range of the conversion
/// allow. It is chosen when a round opens, from what its updates may hold at most.
/// </summary>
public static class FixedPointScale
{
    /// <summary>The most that a weight may change by in an update, where nothing else is asked for. Networks that learn stay far below; one that passes it has diverged.</summary>
    public const double UsualValue = 1_024;

    /// <summary>With a coarser unit than 2⁻²⁰ small changes would vanish.</summary>
    public const int LeastBits = 20;

    private const int ContributionBits = 50;
    private const int SumBits = 62;

    /// <summary>The unit's exponent for a round.</summary>
    /// <param name="maxCoefficient">The largest coefficient of an update; over 0, finite.</param>
    /// <param name="maxValue">The largest magnitude in an update; over 0, finite.</param>
    /// <param name="updates">The most updates that are summed, at least 1.</param>
    /// <returns>At least <see cref="LeastBits"/>.</returns>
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
        if (bits < LeastBits)
            throw new ArgumentException(
                $"The updates cannot be summed precisely enough: the fixed-point resolution would be 2^{-bits}, but must be 2^-{LeastBits} or finer. Updates have aggregation weights of up to {maxCoefficient} and values of up to {maxValue}. Reduce the number of updates (currently {updates}) or the maximum number of examples per update.",
                nameof(maxCoefficient)
            );
        // Finer than this nothing is gained, and 2^bits stays a usual number.
        return Math.Min(bits, 1_000);
    }

    /// <summary>Whether an update can be summed: one that can't would wrap the sum, and has to be refused before it counts.</summary>
    /// <param name="largest">The largest magnitude in it.</param>
    /// <param name="coefficient">Its coefficient.</param>
    /// <param name="bits">The round's.</param>
    /// <param name="updates">The most updates of the round.</param>
    public static bool Fits(float largest, double coefficient, int bits, int updates) =>
        Math.Abs(largest * coefficient) * Unit(bits)
        <= Math.Min(
            Math.ScaleB(1, ContributionBits),
            Math.ScaleB(1, SumBits - LogCeiling(updates))
        );

    /// <summary><c>2^bits</c>, exactly.</summary>
    internal static double Unit(int bits) => Math.ScaleB(1, bits);

    /// <summary>The logarithm to base 2, rounded up, without a logarithm's rounding.</summary>
    private static int LogCeiling(double value)
    {
        var exponent = Math.ILogB(value);
        return Math.ScaleB(1, exponent) < value ? exponent + 1 : exponent;
    }
}
