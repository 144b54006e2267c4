using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Samples proportions that sum to 1.</summary>
internal static class DirichletMixture
{
    /// <summary>Samples Dirichlet(α·p) using gamma variates (Devroye 1986, chapter XI.4).</summary>
    /// <param name="prior">p: positive values that sum to 1.</param>
    /// <param name="concentration">α, over 0.</param>
    public static double[] Draw(double[] prior, double concentration, ref SplitMix64 random)
    {
        // Work in log space, since most variates underflow for small α.
        var shares = new double[prior.Length];
        for (var i = 0; i < shares.Length; i++)
            shares[i] = DrawLogOfGamma(prior[i] * concentration, ref random);
        Logits.Softmax(shares);
        return shares;
    }

    /// <summary>Samples the logarithm of a gamma variate (Marsaglia and Tsang 2000). A shape below 1 uses shape + 1, scaled by a power of a uniform variate.</summary>
    private static double DrawLogOfGamma(double shape, ref SplitMix64 random)
    {
        var boost = shape < 1 ? Math.Log(Uniform(ref random)) / shape : 0;
        var d = (shape < 1 ? shape + 1 : shape) - (1.0 / 3);
        var c = 1 / Math.Sqrt(9 * d);
        while (true)
        {
            var x = random.NextNormal();
            var v = Math.Pow(1 + (c * x), 3);
            if (
                v > 0
                && Math.Log(Uniform(ref random)) < (0.5 * x * x) + d - (d * v) + (d * Math.Log(v))
            )
                return Math.Log(d * v) + boost;
        }
    }

    // Uniform on (0, 1].
    private static double Uniform(ref SplitMix64 random) => 1 - random.NextDouble();
}
