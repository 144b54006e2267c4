using System.Numerics;

namespace OrleansMl.Updates.Noise;

/// <summary>
/// Samples true with probability exactly e^−x, by comparing it with a uniform number digit by digit. 64 bits and a floating-point estimate with
/// a conservative error bound decide nearly all draws; the rest use arbitrary-precision integers.
/// </summary>
/// <param name="words">Uniform bits.</param>
/// <param name="doubt">The bound on the estimate's relative error. Each of its few operations is accurate to about 2^-52.</param>
internal sealed class ExactBernoulli(RandomWords words, double doubt = 1.0 / (1L << 40))
{
    private const double WordSize = 18_446_744_073_709_551_616.0;

    /// <summary>Draws one sample.</summary>
    /// <param name="estimate">A floating-point estimate of x that keeps the relative error of e^−x within the bound.</param>
    /// <param name="numerator">Computes the numerator of x. Called only if the estimate is inconclusive.</param>
    /// <param name="denominator">Computes the denominator of x.</param>
    /// <param name="state">Passed to both callbacks.</param>
    public bool Decide<T>(
        double estimate,
        T state,
        Func<T, BigInteger> numerator,
        Func<T, BigInteger> denominator
    )
    {
        var word = words.Next();
        var place = word / WordSize;
        var probability = Math.Exp(-estimate);
        if (place < probability * (1 - doubt) - 1 / WordSize)
            return true;
        if (place > probability * (1 + doubt) + 1 / WordSize)
            return false;
        return DecideExactly(word, numerator(state), denominator(state));
    }

    private bool DecideExactly(ulong word, BigInteger numerator, BigInteger denominator)
    {
        BigInteger uniform = word;
        for (var bits = 64; ; bits += 64)
        {
            // e^−x · 2^bits lies between the two.
            var (least, most) = Bounds(numerator, denominator, bits);
            if (uniform + 1 <= least)
                return true;
            if (uniform >= most)
                return false;
            uniform = (uniform << 64) | words.Next();
        }
    }

    /// <summary>Bounds e^−x = (e^(−x/2^k))^(2^k), computing the inner term by its series in fixed-point units of 2^-precision.</summary>
    private static (BigInteger Least, BigInteger Most) Bounds(
        BigInteger numerator,
        BigInteger denominator,
        int bits
    )
    {
        var halvings = (int)Math.Max(0, (numerator / denominator).GetBitLength());
        // Each squaring doubles the error and each term adds one unit. 32 further bits provide a margin.
        var precision = bits + 2 * halvings + 64;
        var one = BigInteger.One << precision;
        var x = (numerator << precision) / (denominator << halvings);
        var sum = one;
        var term = one;
        for (var i = 1; !term.IsZero; i++)
        {
            term = (term * x >> precision) / i;
            sum += i % 2 == 0 ? term : -term;
        }
        for (var i = 0; i < halvings; i++)
            sum = sum * sum >> precision;
        var error = BigInteger.One << (halvings + 32);
        return ((sum - error) >> (precision - bits), ((sum + error) >> (precision - bits)) + 1);
    }
}
