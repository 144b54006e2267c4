using System.Numerics;

namespace OrleansMl.Updates.Noise;

/// <summary>
/// Samples integer noise with probabilities exactly proportional to e^(−n²/2σ²) (Canonne, Kamath and Steinke 2020, arXiv 2004.00010, algorithm
/// 3). The protected sum never passes through floating point, whose gaps could leak it (Mironov 2012). Uses the system's random generator, so
/// it is not reproducible. Thread-safe.
/// </summary>
public sealed class DiscreteGaussian
{
    // |noise| stays below 2^62 except with probability e^-2000.
    private const double MaxDeviation = 1L << 56;

    private readonly IRandomBytes _random;
    private readonly double? _doubt;

    /// <summary>Draws from the system's generator.</summary>
    public DiscreteGaussian()
        : this(SystemRandomBytes.Instance) { }

    internal DiscreteGaussian(IRandomBytes random, double? doubt = null)
    {
        _random = random;
        _doubt = doubt;
    }

    /// <summary>Computes the noise's standard deviation in fixed-point units.</summary>
    /// <param name="noise">The noise multiplier, relative to the largest contribution.</param>
    /// <param name="clip">The largest norm of a contribution before it was rounded.</param>
    /// <param name="scaleBits">The number of fractional bits: one unit is 2^−scaleBits.</param>
    /// <param name="elements">The number of elements per contribution. Rounding can move each by half a unit, which increases the norm.</param>
    public static double Deviation(double noise, double clip, int scaleBits, long elements) =>
        noise * (Math.ScaleB(clip, scaleBits) + Math.Sqrt(elements) / 2);

    /// <summary>Adds independent noise to each sum.</summary>
    /// <param name="sums">The sums, modified in place with wrapping arithmetic.</param>
    /// <param name="deviation">σ: above 0, at most 2^56.</param>
    public void Add(Span<long> sums, double deviation)
    {
        if (!(deviation is > 0 and <= MaxDeviation))
            throw new ArgumentOutOfRangeException(
                nameof(deviation),
                deviation,
                "expected a value above 0 and at most 2^56"
            );
        var words = new RandomWords(_random);
        var probability = _doubt is { } doubt
            ? new ExactBernoulli(words, doubt)
            : new ExactBernoulli(words);
        var shape = new Shape(deviation, (ulong)deviation + 1);
        foreach (ref var sum in sums)
            sum += Draw(words, probability, shape);
    }

    private static long Draw(RandomWords words, ExactBernoulli probability, Shape shape)
    {
        while (true)
        {
            var laplace = DrawLaplace(words, probability, shape.Scale);
            var magnitude = Math.Abs(laplace);
            var distance = (magnitude - shape.Variance / shape.Scale) / shape.Deviation;
            if (
                probability.Decide(
                    distance * distance / 2,
                    (magnitude, shape),
                    static of => of.shape.Numerator(of.magnitude),
                    static of => of.shape.Denominator
                )
            )
                return laplace;
        }
    }

    /// <summary>Samples the discrete Laplace distribution, proportional to e^(−|n|/scale) (algorithm 2).</summary>
    private static long DrawLaplace(RandomWords words, ExactBernoulli probability, ulong scale)
    {
        while (true)
        {
            var rest = words.NextBelow(scale);
            if (
                !probability.Decide(
                    (double)rest / scale,
                    (rest, scale),
                    static of => of.rest,
                    static of => of.scale
                )
            )
                continue;
            long whole = 0;
            while (probability.Decide(1, 0, static _ => BigInteger.One, static _ => BigInteger.One))
                whole++;
            var magnitude = (long)rest + whole * (long)scale;
            var negative = (words.Next() & 1) != 0;
            // Reject negative zero, which would double the probability of zero.
            if (!negative || magnitude != 0)
                return negative ? -magnitude : magnitude;
        }
    }

    /// <summary>The exponent (|n| − σ²/t)² / 2σ² as an exact fraction. A floating-point σ is itself rational.</summary>
    private sealed class Shape
    {
        private readonly BigInteger _above;
        private readonly BigInteger _below = BigInteger.One;

        public Shape(double deviation, ulong scale)
        {
            Deviation = deviation;
            Scale = scale;
            Variance = deviation * deviation;
            var exponent = Math.ILogB(deviation) - 52;
            _above = new BigInteger(Math.ScaleB(deviation, -exponent));
            if (exponent > 0)
                _above <<= exponent;
            else
                _below <<= -exponent;
            _above = _above * _above;
            _below = _below * _below;
            Denominator = 2 * _above * _below * Scale * Scale;
        }

        public double Deviation { get; }
        public ulong Scale { get; }
        public double Variance { get; }

        /// <summary>2·A·B·t², where σ² = A / B and t is the scale.</summary>
        public BigInteger Denominator { get; }

        /// <summary>(|n|·t·B − A)².</summary>
        public BigInteger Numerator(long magnitude) =>
            BigInteger.Pow(magnitude * (BigInteger)Scale * _below - _above, 2);
    }
}
