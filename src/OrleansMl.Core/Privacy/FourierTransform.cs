using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Privacy;

/// <summary>The fast Fourier transform in place, for one length (Cooley and Tukey 1965). Thread-safe.</summary>
internal sealed class FourierTransform
{
    // The roots of the stage that combines halves of length h are at h to 2h − 1, so that each stage reads them in order.
    private readonly double[] _cos;
    private readonly double[] _sin;

    /// <param name="length">A power of 2.</param>
    public FourierTransform(int length)
    {
        if (!BitOperations.IsPow2(length))
            throw new ArgumentException($"{length} is not a power of 2.", nameof(length));

        _cos = new double[length];
        _sin = new double[length];

        // Compute each root directly; multiplying roots would accumulate rounding errors.
        var half = length / 2;
        for (var i = 0; i < half; i++)
            (_sin[half + i], _cos[half + i]) = Math.SinCos(-2 * Math.PI * i / length);
        for (var i = half - 1; i > 0; i--)
        {
            _sin[i] = _sin[2 * i];
            _cos[i] = _cos[2 * i];
        }
    }

    /// <summary>Computes the transform with the kernel e^(−2πi·jk/n).</summary>
    public void Forward(double[] real, double[] imaginary)
    {
        ReverseBits(real, imaginary);
        for (var half = 1; half < real.Length; half *= 2)
        {
            if (half < Vector<double>.Count)
                Combine(real, imaginary, half);
            else
                CombineVectors(real, imaginary, half);
        }
    }

    /// <summary>Undoes <see cref="Forward"/>, except that the result is n times too large.</summary>
    public void InverseUnscaled(double[] real, double[] imaginary) =>
        // Exchanging the two parts before and after conjugates the kernel.
        Forward(real: imaginary, imaginary: real);

    // These loops are called too rarely for the runtime to optimize them in time.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void ReverseBits(double[] real, double[] imaginary)
    {
        for (int i = 1, j = 0; i < real.Length; i++)
        {
            var bit = real.Length >> 1;
            for (; (j & bit) != 0; bit >>= 1)
                j ^= bit;
            j ^= bit;
            if (i >= j)
                continue;

            (real[i], real[j]) = (real[j], real[i]);
            (imaginary[i], imaginary[j]) = (imaginary[j], imaginary[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Combine(double[] real, double[] imaginary, int half)
    {
        for (var begin = 0; begin < real.Length; begin += 2 * half)
        for (var i = 0; i < half; i++)
        {
            var even = begin + i;
            var odd = begin + i + half;
            var cos = _cos[half + i];
            var sin = _sin[half + i];
            var x = (real[odd] * cos) - (imaginary[odd] * sin);
            var y = (imaginary[odd] * cos) + (real[odd] * sin);
            (real[even], real[odd]) = (real[even] + x, real[even] - x);
            (imaginary[even], imaginary[odd]) = (imaginary[even] + y, imaginary[even] - y);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void CombineVectors(double[] real, double[] imaginary, int half)
    {
        for (var begin = 0; begin < real.Length; begin += 2 * half)
        for (var i = 0; i < half; i += Vector<double>.Count)
        {
            var even = begin + i;
            var odd = begin + i + half;
            Vector<double> cos = new(_cos, half + i),
                sin = new(_sin, half + i);
            Vector<double> oddX = new(real, odd),
                oddY = new(imaginary, odd);
            Vector<double> evenX = new(real, even),
                evenY = new(imaginary, even);
            var x = (oddX * cos) - (oddY * sin);
            var y = (oddY * cos) + (oddX * sin);
            (evenX + x).CopyTo(real, even);
            (evenX - x).CopyTo(real, odd);
            (evenY + y).CopyTo(imaginary, even);
            (evenY - y).CopyTo(imaginary, odd);
        }
    }
}
