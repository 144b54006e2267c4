using System.Runtime.Intrinsics;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// GF(2^16) modulo x^16 + x^12 + x^3 + x + 1, with generator 2. Addition is XOR. Secrets are multiplied only by public values, without
/// secret-dependent lookups or branches, so they do not leak through timing or caches.
/// </summary>
internal static class BinaryField16
{
    /// <summary>The number of nonzero elements.</summary>
    public const int Order = 65_535;

    private const ushort Reduction = 0x100B;

    private static readonly ushort[] Powers = MakePowers();
    private static readonly ushort[] Logarithms = MakeLogarithms(Powers);

    /// <summary>Multiplies sixteen elements by the public <paramref name="factor"/>.</summary>
    public static Vector256<ushort> Multiply(Vector256<ushort> values, ushort factor)
    {
        var reduction = Vector256.Create(Reduction);
        var product = Vector256<ushort>.Zero;
        for (var bit = 31 - int.LeadingZeroCount(factor); bit >= 0; bit--)
        {
            var carries = Vector256.ShiftRightArithmetic(product.AsInt16(), 15).AsUInt16();
            product = Vector256.ShiftLeft(product, 1) ^ (carries & reduction);
            if (((factor >> bit) & 1) != 0)
                product ^= values;
        }
        return product;
    }

    /// <summary>Returns the base-2 discrete logarithm of a public element.</summary>
    /// <param name="element">A nonzero element.</param>
    public static int LogarithmOf(int element) => Logarithms[element];

    /// <summary>Returns 2 to the power of <paramref name="exponent"/>, which may be any integer.</summary>
    public static ushort Power(long exponent) =>
        Powers[(int)(((exponent % Order) + Order) % Order)];

    private static ushort[] MakePowers()
    {
        var powers = new ushort[Order];
        var value = 1;
        for (var i = 0; i < Order; i++)
        {
            powers[i] = (ushort)value;
            value <<= 1;
            if (value > ushort.MaxValue)
                value ^= 0x10000 | Reduction;
        }
        return powers;
    }

    private static ushort[] MakeLogarithms(ushort[] powers)
    {
        var logarithms = new ushort[Order + 1];
        for (var i = 0; i < Order; i++)
            logarithms[powers[i]] = (ushort)i;
        return logarithms;
    }
}
