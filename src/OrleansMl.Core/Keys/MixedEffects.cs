namespace OrleansMl.Core.Keys;

/// <summary>
/// A linear mixed-effects model that is fitted online. Each key keeps the sums of its weighted least-squares problem in raw units. This
/// class holds what keys share: the terms' scales, the noise, and each term's variance among keys, which sets its shrinkage. The variances
/// follow MacKay's fixed-point update (Bayesian Interpolation, 1992). A binary event enters as the Gaussian observation that has the same effect on the key's mean and variance (assumed-density filtering).
/// The properties are stored as JSON. Not thread-safe.
/// </summary>
internal sealed class MixedEffects
{
    private const double InitialOffsetVariance = 0.25;
    private const double InitialSlopeVariance = 0.01;

    // The weight of the initial variance. It keeps a variance that has fallen close to zero able to recover.
    private const double PriorWeight = 0.02;

    // One event's share in the shared estimates is capped at six standard deviations.
    private const double MaxSquaredDeviations = 36;
    private const int WarmUpEvents = 30;

    // An even grid over a standard normal variable. Its moments are exact to about 1e-8, which a well-known key needs.
    private static readonly (double Node, double Density)[] Nodes =
    [
        .. Enumerable.Range(-8, 17).Select(i => 0.8 * i).Select(node => (node, Math.Exp(-node * node / 2))),
    ];

    public required bool IsBinary { get; init; }

    public long Events { get; set; }

    public long Samples { get; set; }

    /// <summary>The variance of a target around its key's true correction; 1 for a binary target.</summary>
    public double Noise { get; set; } = 1;

    public required double[] Means { get; init; }

    public required double[] Variances { get; init; }

    /// <summary>Per term, the fading sum of the sampled keys' squared weights, in units of the noise.</summary>
    public required double[] SquaredWeights { get; init; }

    /// <summary>Per term, the fading sum of how far the sampled keys' events, not the prior, determine the weight (0 to 1 each).</summary>
    public required double[] Evidence { get; init; }

    private int Terms => Means.Length;

    public static MixedEffects Create(int terms, bool isBinary) =>
        new()
        {
            IsBinary = isBinary,
            Means = new double[terms],
            Variances = new double[terms],
            SquaredWeights = [.. Enumerable.Range(0, terms).Select(InitialVariance)],
            Evidence = [.. Enumerable.Repeat(1.0, terms)],
        };

    /// <summary>Returns the correction for a key's sums.</summary>
    public KeyCorrection Solve(double[] sums)
    {
        var correction = new KeyCorrection(new double[Terms], [.. Means], new double[Terms]);
        Solve(sums, correction.Deviations, stackalloc double[Terms * Terms], correction.Weights);
        return correction;
    }

    /// <summary>Predicts an event for its key, and then learns it.</summary>
    /// <param name="terms">The event's terms, which are overwritten.</param>
    /// <param name="retention">The factor by which the key's earlier events fade; 1 keeps them.</param>
    public double Learn(KeyState key, Span<double> terms, double shared, double actual, double retention)
    {
        var n = Terms;
        Span<double> deviations = stackalloc double[n];
        Span<double> factor = stackalloc double[n * n];
        Span<double> weights = stackalloc double[n];
        Span<double> standardized = stackalloc double[n];
        var sums = key.Sums ??= new double[(n * (n + 1) / 2) + n];
        Solve(sums, deviations, factor, weights);

        var score = KeyCorrection.ToScore(shared, IsBinary);
        (terms[0], terms[1], standardized[0]) = (1, score, 1);
        var correction = weights[0];
        for (var j = 1; j < n; j++)
        {
            terms[j] = KeyCorrection.Limit(terms[j], Means[j], deviations[j]);
            standardized[j] = deviations[j] > 0 ? (terms[j] - Means[j]) / deviations[j] : 0;
            correction += weights[j] * standardized[j];
        }

        var predicted = key.Events == 0 ? shared : KeyCorrection.ToValue(score + correction, IsBinary);
        var uncertainty = SquaredNorm(factor, standardized, first: 0);
        if (!IsBinary)
            UpdateNoise(actual - predicted, uncertainty);

        // Sampling a key whenever its age doubles keeps the busiest keys from deciding alone, and makes the cost negligible.
        if (long.IsPow2(key.Events) && Noise > 0)
            UpdateVariances(factor, weights, deviations);

        var (curvature, gradient) = IsBinary ? MatchMoments(score + correction, uncertainty, actual) : (1, actual - predicted);
        Add(sums, terms, curvature, (curvature * correction) + gradient, retention);
        UpdateScales(terms);
        return predicted;
    }

    private static double InitialVariance(int term) => term == 0 ? InitialOffsetVariance : InitialSlopeVariance;

    // A window of an eighth of the history lets the fixed-point iteration converge early, and the estimate settle later.
    private static double Window(long count, double limit) => Math.Min(10 + (count / 8.0), limit);

    /// <summary>
    /// Returns the precision and the gradient of the Gaussian observation that matches a binary one, by quadrature over the log-odds.
    /// The likelihood's own curvature vanishes at a confident mistake, which would make a young key overshoot.
    /// </summary>
    private static (double Curvature, double Gradient) MatchMoments(double score, double variance, double actual)
    {
        var (deviation, sign) = (Math.Sqrt(variance), (2 * actual) - 1);
        var (mass, first, second) = (0.0, 0.0, 0.0);
        foreach (var (node, density) in Nodes)
        {
            var weight = density / (1 + Math.Exp(Math.Min(-sign * (score + (deviation * node)), 600)));
            (mass, first, second) = (mass + weight, first + (weight * node), second + (weight * node * node));
        }

        var shift = first / mass;
        var remaining = Math.Clamp((second / mass) - (shift * shift), 0.05, 1);
        return (((1 / remaining) - 1) / variance, shift / (remaining * deviation));
    }

    private static void Add(double[] sums, ReadOnlySpan<double> terms, double curvature, double response, double retention)
    {
        var at = 0;
        for (var j = 0; j < terms.Length; j++)
        {
            var weighted = curvature * terms[j];
            for (var k = 0; k <= j; k++, at++)
                sums[at] = (retention * sums[at]) + (weighted * terms[k]);
        }
        for (var j = 0; j < terms.Length; j++, at++)
            sums[at] = (retention * sums[at]) + (response * terms[j]);
    }

    /// <summary>Replaces a vector v, which is zero before <paramref name="first"/>, with L⁻¹v and returns its squared length.</summary>
    private static double SquaredNorm(ReadOnlySpan<double> factor, Span<double> vector, int first)
    {
        var (n, norm) = (vector.Length, 0.0);
        for (var j = first; j < n; j++)
        {
            var row = factor.Slice(j * n, j + 1);
            var value = vector[j];
            for (var k = first; k < j; k++)
                value -= row[k] * vector[k];
            vector[j] = value *= row[j];
            norm += value * value;
        }
        return norm;
    }

    private double PriorVariance(int term) =>
        Math.Clamp(
            (SquaredWeights[term] + (PriorWeight * InitialVariance(term))) / (Evidence[term] + PriorWeight),
            1e-6,
            IsBinary ? 25 : 1e6
        );

    // A term is unused until its scale is known, and if it varies too little for the sums' precision.
    private double Deviation(int term) =>
        Events >= WarmUpEvents && Math.Sqrt(Variances[term]) is var deviation && deviation > 1e-6 * Math.Abs(Means[term])
            ? deviation
            : 0;

    /// <summary>Standardizes the sums, adds the prior and solves by Cholesky. The factor L has reciprocals on its diagonal.</summary>
    private void Solve(double[] sums, Span<double> deviations, Span<double> factor, Span<double> weights)
    {
        var (n, means) = (Terms, Means);
        var responses = sums.AsSpan(n * (n + 1) / 2);
        Span<double> scales = stackalloc double[n];
        Span<double> centered = stackalloc double[n];
        for (var j = 0; j < n; j++)
        {
            deviations[j] = j == 0 ? 1 : Deviation(j);
            scales[j] = deviations[j] > 0 ? 1 / deviations[j] : 0;
            var raw = sums.AsSpan(j * (j + 1) / 2, j + 1);
            centered[j] = raw[0] - (means[j] * sums[0]);
            weights[j] = (responses[j] - (means[j] * responses[0])) * scales[j];

            var row = factor.Slice(j * n, j + 1);
            for (var k = 0; k <= j; k++)
            {
                var other = factor.Slice(k * n, k + 1);
                var value = (raw[k] - (means[k] * raw[0]) - (means[j] * centered[k])) * scales[j] * scales[k];
                for (var i = 0; i < k; i++)
                    value -= row[i] * other[i];

                // Only rounding can make the pivot negative.
                row[k] = k < j ? value * other[k] : 1 / Math.Sqrt(Math.Max(value, 0) + (1 / PriorVariance(j)));
            }
        }

        SquaredNorm(factor, weights, first: 0);
        for (var j = n - 1; j >= 0; j--)
        {
            var row = factor.Slice(j * n, j + 1);
            var weight = weights[j] *= row[j];
            for (var k = 0; k < j; k++)
                weights[k] -= row[k] * weight;
        }
    }

    /// <param name="uncertainty">The variance of the key's correction, in units of the noise.</param>
    private void UpdateNoise(double error, double uncertainty)
    {
        var squared = error * error / (1 + uncertainty);
        if (Events >= WarmUpEvents && Noise > 0)
            squared = Math.Min(squared, MaxSquaredDeviations * Noise);
        Noise += (squared - Noise) / Math.Min(Events + 1, Window(Events, 20_000));
    }

    private void UpdateVariances(ReadOnlySpan<double> factor, ReadOnlySpan<double> weights, ReadOnlySpan<double> deviations)
    {
        var retention = 1 - (1 / Window(Samples++, 5_000));
        Span<double> unit = stackalloc double[Terms];
        for (var j = 0; j < Terms; j++)
        {
            if (deviations[j] == 0)
                continue;

            unit.Clear();
            unit[j] = 1;
            var prior = PriorVariance(j);
            var evidence = Math.Clamp(1 - (SquaredNorm(factor, unit, j) / prior), 0, 1);
            var squared = Math.Min(weights[j] * weights[j] / Noise, MaxSquaredDeviations * prior * evidence);
            SquaredWeights[j] = (retention * SquaredWeights[j]) + squared;
            Evidence[j] = (retention * Evidence[j]) + evidence;
        }
    }

    // The offset's mean stays zero, so that it is not centered.
    private void UpdateScales(ReadOnlySpan<double> terms)
    {
        var step = 1.0 / Math.Min(++Events, 100_000);
        for (var j = 1; j < Terms; j++)
        {
            var difference = terms[j] - Means[j];
            Means[j] += step * difference;
            Variances[j] = (1 - step) * (Variances[j] + (step * difference * difference));
        }
    }
}
