using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Federated.Core.Privacy;

/// <summary>
/// DP-FTRL with a buffered linear Toeplitz matrix C (McMahan, Xu and Zhang 2024, arXiv 2408.08868). Releasing x + C⁻¹z is equivalent to
/// one Gaussian mechanism Cx + z over all rounds, whichever devices take part, if each keeps a minimum separation between its rounds.
/// </summary>
public static class CorrelatedNoise
{
    /// <summary>Each buffer costs eight bytes per weight. A fourth lowers the error by less than a percent.</summary>
    private const int Buffers = 3;

    /// <summary>Longer jobs use the matrix for this many rounds, which is just as private and nearly as accurate.</summary>
    private const int MaxOptimizedRounds = 5_000;

    private const double MinSearchStep = 0.02;
    private const int MaxPassesPerStep = 20;

    /// <summary>A pass counts as progress if it reduces the error below this fraction.</summary>
    private const double ImprovementRatio = 0.9999;

    /// <summary>Returns the largest norm of Cx for one device whose updates have the norm 1.</summary>
    /// <param name="separation">The smallest distance between two rounds of one device; 1 allows consecutive rounds.</param>
    /// <remarks>The coefficients are positive and do not increase, so joining as early as possible is the worst case (Kalinin and Lampert 2024, theorem 2).</remarks>
    public static double Sensitivity(NoiseCorrelation matrix, long rounds, int separation) =>
        Math.Sqrt(Influence(matrix, rounds, separation).Sum(value => value * value));

    /// <summary>Returns one device's largest influence on a single round, including that of its earlier rounds.</summary>
    public static double RoundSensitivity(NoiseCorrelation matrix, long rounds, int separation) =>
        Influence(matrix, Math.Max(1, rounds), separation).Max();

    /// <summary>Returns an upper bound on what one more round adds to a device's squared sensitivity.</summary>
    public static double SquaredSensitivityPerRound(
        NoiseCorrelation matrix,
        long rounds,
        int separation
    ) =>
        Influence(matrix, rounds, separation)
            .Zip(Influence(matrix, rounds, int.MaxValue), (all, one) => one * ((2 * all) - one))
            .Sum();

    /// <summary>Finds the matrix with the least mean squared error of the weights at a given privacy level. Deterministic and CPU-bound.</summary>
    public static NoiseCorrelation Optimize(int rounds, int separation)
    {
        rounds = Math.Clamp(rounds, 1, MaxOptimizedRounds);

        // The decays' logits, followed by the scales' logarithms.
        double[] point = [0, 2, 4, -1, -1.5, -3];
        var least = Error(ToMatrix(point), rounds, separation);
        for (var step = 1.0; step > MinSearchStep; step /= 2)
        {
            for (var pass = 0; pass < MaxPassesPerStep && Improve(step); pass++) { }
        }
        return ToMatrix(point);

        bool Improve(double step)
        {
            var before = least;
            for (var move = 0; move < 2 * point.Length; move++)
            {
                double[] next = [.. point];
                next[move / 2] += move % 2 == 0 ? step : -step;
                if (Error(ToMatrix(next), rounds, separation) is var error && error < least)
                {
                    point = next;
                    least = error;
                }
            }
            return least < ImprovementRatio * before;
        }
    }

    /// <summary>Returns the mean variance of the noise's running total, for a sensitivity of 1.</summary>
    internal static double Error(NoiseCorrelation matrix, int rounds, int separation)
    {
        var buffers = new double[matrix.Decays.Count];
        double total = 0,
            squares = 0;
        for (var round = 0; round < rounds; round++)
        {
            var noise = (round == 0 ? 1 : 0) - Combine(matrix, buffers);
            Advance(matrix, buffers, noise);
            total += noise;
            squares += total * total * (rounds - round) / rounds;
        }
        return squares * Math.Pow(Sensitivity(matrix, rounds, separation), 2);
    }

    private static IEnumerable<double> Influence(
        NoiseCorrelation matrix,
        long rounds,
        int separation
    )
    {
        var buffers = new double[matrix.Decays.Count];
        for (var round = 0L; round < rounds; round++)
        {
            var update = round % separation == 0 ? 1 : 0;
            yield return update + Combine(matrix, buffers);
            Advance(matrix, buffers, update);
        }
    }

    private static double Combine(NoiseCorrelation matrix, double[] buffers)
    {
        var sum = 0.0;
        for (var i = 0; i < buffers.Length; i++)
            sum += matrix.Scales[i] * buffers[i];
        return sum;
    }

    private static void Advance(NoiseCorrelation matrix, double[] buffers, double value)
    {
        for (var i = 0; i < buffers.Length; i++)
            buffers[i] = (matrix.Decays[i] * buffers[i]) + value;
    }

    private static NoiseCorrelation ToMatrix(double[] point)
    {
        var scales = Array.ConvertAll(point[Buffers..], Math.Exp);
        var total = 1 + scales.Sum();
        return new()
        {
            Decays = Array.ConvertAll(point[..Buffers], Logits.Sigmoid),
            Scales = Array.ConvertAll(scales, scale => scale / total),
        };
    }
}
