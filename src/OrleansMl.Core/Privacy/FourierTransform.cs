using System.Numerics;

namespace OrleansMl.Core.Privacy;

/// <summary>The fast Fourier transform in place, for lengths that are powers of 2 (Cooley and Tukey 1965).</summary>
internal static class FourierTransform
{
    /// <summary>Computes the transform with the kernel e^(−2πi·jk/n).</summary>
    public static void Forward(Span<Complex> values) => Transform(values, -1);

    /// <summary>Undoes <see cref="Forward"/>.</summary>
    public static void Inverse(Span<Complex> values)
    {
        Transform(values, 1);
        foreach (ref var value in values)
            value /= values.Length;
    }

    private static void Transform(Span<Complex> values, int sign)
    {
        var count = values.Length;
        if (!BitOperations.IsPow2(count))
            throw new ArgumentException($"{count} is not a power of 2.", nameof(values));
        for (int i = 1, j = 0; i < count; i++)
        {
            var bit = count >> 1;
            for (; (j & bit) != 0; bit >>= 1)
                j ^= bit;
            j ^= bit;
            if (i < j)
                (values[i], values[j]) = (values[j], values[i]);
        }
        // Compute each root directly; multiplying roots would accumulate rounding errors.
        var roots = new Complex[count / 2];
        for (var i = 0; i < roots.Length; i++)
            roots[i] = Complex.FromPolarCoordinates(1, sign * 2 * Math.PI * i / count);
        for (var half = 1; half < count; half *= 2)
        {
            var stride = count / (2 * half);
            for (var begin = 0; begin < count; begin += 2 * half)
            for (var i = 0; i < half; i++)
            {
                var even = values[begin + i];
                var odd = values[begin + i + half] * roots[i * stride];
                values[begin + i] = even + odd;
                values[begin + i + half] = even - odd;
            }
        }
    }
}
