using System.Numerics;

namespace OrleansMl.Updates.Noise;

/// <summary>
/// Says yes with a probability of exactly e^−x. A uniform number is compared with it digit by digit: 64 bits and a floating-point estimate with a
/// generous bound on its error settle nearly all; the rest is settled with whole numbers, as many digits as it takes.
/// </summary>
/// <param name="words">Uniform bits.</param>
/// <param name="doubt">The estimate's largest relative error. Each operation is right to 2^-52 or so, and there are few of them.</param>
internal sealed class ExactBernoulli(RandomWords words, double doubt = 1.0 / (1L << 40))
{
    private const double WordSize = 18_446_744_073_709_551_616.0;

    /// <summary>Decides.</summary>
    /// <param name="estimate">x as floating-point number, to a relative error of e^−x below the doubt.</param>
    /// <param name="numerator">Of x; asked for only in doubt.</param>
    /// <param name="denominator">Of x.</param>
    /// <param name="state">What the two are made of.</param>
    public bool Decide<T>(
        double estimate,
        T state,
        Func<T, BigInteger> numerator,
        Func<T, BigInteger> denominator
    )
    {
        var word = words.Next();
        var place = word / WordSize;
        var chance = Math.Exp(-estimate);
        if (place < chance * (1 - doubt) - 1 / WordSize)
            return true;
        if (place > chance * (1 + doubt) + 1 / WordSize)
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

    /// <summary>e^−x = (e^(−x/2^k))^(2^k), the inner one by its series, in whole numbers of 2^-precision.</summary>
    private static (BigInteger Least, BigInteger Most) Bounds(
        BigInteger numerator,
        BigInteger denominator,
        int bits
    )
    {
        var halvings = (int)Math.Max(0, (numerator / denominator).GetBitLength());
        // Each squaring doubles the error and each term adds one unit: 32 bits more than that leave room.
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
