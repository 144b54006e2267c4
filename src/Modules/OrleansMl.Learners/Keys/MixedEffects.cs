using System.Runtime.CompilerServices;
using OrleansMl.Core.Numerics;
using OrleansMl.Learners.Outliers;

namespace OrleansMl.Learners.Keys;

/// <summary>
/// A linear mixed-effects model that is fitted online. Each key keeps the sums of its weighted least-squares problem in raw units. This
/// class holds what keys share: the terms' scales, the noise, and each term's variance among keys, which sets its shrinkage. The variances
/// follow MacKay's fixed-point update (Bayesian Interpolation, 1992). A binary event enters as the Gaussian observation that has the same effect on the key's mean and variance (assumed-density filtering).
/// The properties are stored as JSON. Not thread-safe.
/// </summary>
internal sealed partial class MixedEffects
{
    private const double InitialOffsetVariance = 0.25;
    private const double InitialSlopeVariance = 0.01;

    // The weight of the initial variance. It keeps a variance that has fallen close to zero able to recover.
    private const double PriorWeight = 0.02;

    // One event's share in the shared estimates is capped at six standard deviations.
    private const double MaxSquaredDeviations = 36;
    private const int WarmUpEvents = 30;
    private const int MinEventsToLimit = 6;
    private const double MaxInputDeviations = 30;
    private const double MinInputReach = 2;
    private const double MinRelativeNoise = 1e-4;
    private const double MaxScaleWeight = 100_000;

    // As in a t distribution, a limited event's weight falls with its squared error.
    private const double LimitedSquaredDeviations = 9;

    // A key with more than this multiple of the average number of events counts less in the shared estimates.
    private const double MaxRelativeEvents = 3;

    // A younger key's errors are correlated only because its offset is still shrunk.
    private const int MinSerialEvents = 3;
    private const int MinWindow = 10;
    private const int NoiseWindow = 20_000;
    private const int PriorWindow = 5_000;
    private const int MaxExponent = 600;
    private const double MinRemainingVariance = 0.05;
    private const double MinBinaryPrecision = 0.04;
    private const double MinPrecision = 1e-6;
    private const double MaxPrecision = 1e6;
    private const double MinRelativeDeviation = 1e-6;
    private const int SerialPenalty = 30;
    private const double MinCurvature = 0.01;

    // An even grid over a standard normal variable. Its moments are exact to about 1e-8, which a well-known key needs.
    private static readonly (double Node, double Density)[] Nodes =
    [
        .. Enumerable
            .Range(-8, 17)
            .Select(i => 0.8 * i)
            .Select(node => (node, Math.Exp(-node * node / 2))),
    ];

    public required bool IsBinary { get; init; }

    public bool IsLog { get; init; }

    public long Events { get; set; }

    /// <summary>The weight that the busiest keys' events were denied in the shared estimates.</summary>
    public double Discount { get; set; }

    /// <summary>Per term, the weight of the events behind its mean and variance; null if that is <see cref="Events"/>.</summary>
    public double[]? ScaleWeights { get; set; }

    /// <summary>The lowest negative target other than a sentinel, or 0.</summary>
    public double LowestTarget { get; set; }

    public ErrorTail Tail { get; init; } = new();

    public long Samples { get; set; }

    /// <summary>The variance of a target around its key's true correction; 1 for a binary target.</summary>
    public double Noise { get; set; } = 1;

    public required double[] Means { get; init; }

    public required double[] Variances { get; init; }

    /// <summary>Per term, the fading sum of the sampled keys' squared weights, in units of the noise.</summary>
    public required double[] SquaredWeights { get; init; }

    /// <summary>Per term, the fading sum of how far the sampled keys' events, not the prior, determine the weight (0 to 1 each).</summary>
    public required double[] Evidence { get; init; }

    public SerialCorrelation Serial { get; init; } = new();

    internal Link Link =>
        IsBinary ? Link.Logit
        : IsLog ? Link.Log
        : Link.Identity;

    private int Terms => Means.Length;

    private int Triangle => KeySums.Triangle(Terms);

    private double Weight => Events - Discount;

    public static MixedEffects Create(int terms, Link link) =>
        new()
        {
            IsBinary = link is Link.Logit,
            IsLog = link is Link.Log,
            Means = new double[terms],
            Variances = new double[terms],
            SquaredWeights = [.. Enumerable.Range(0, terms).Select(InitialVariance)],
            Evidence = [.. Enumerable.Repeat(1.0, terms)],
        };

    /// <summary>Returns the correction for a key's sums.</summary>
    public KeyCorrection Solve(double[] sums)
    {
        var correction = new KeyCorrection(
            new double[Terms],
            [.. Means],
            new double[Terms],
            Serial.Predict(sums.AsSpan(Triangle + Terms))
        );
        var equations = new NormalEquations(
            Terms,
            stackalloc double[NormalEquations.CellsFor(Terms)]
        );
        Eliminate(sums, terms: [], correction.Deviations, equations);
        equations.Solve(correction.Weights);
        return correction;
    }

    /// <summary>Predicts an event for its key, and then learns it.</summary>
    /// <param name="terms">The event's terms, which are overwritten.</param>
    /// <param name="keys">The number of keys in the partition.</param>
    public LearnedEvent Learn(
        KeyState key,
        Span<double> terms,
        double shared,
        double actual,
        Recency recency,
        long keys
    )
    {
        Span<double> deviations = stackalloc double[Terms];
        var equations = new NormalEquations(
            Terms,
            stackalloc double[NormalEquations.CellsFor(Terms)]
        );
        key.Sums ??= KeySums.Create(Terms);
        var sums = key.Sums;
        var averages = sums.AsSpan(Triangle + Terms);

        var score = KeyCorrection.ToScore(shared, Link);
        terms[0] = 1;
        terms[1] = score;
        var inputExcess = InputExcess(terms);
        var hasSentinelInput = inputExcess > 1 && HasSentinel(terms);
        var (correction, uncertainty) = Eliminate(sums, terms, deviations, equations);
        var recent = Serial.Predict(averages);
        var predicted =
            key.Events == 0 ? shared : KeyCorrection.ToValue(score + correction + recent, Link);

        if (IsLog && (actual < 0 || shared <= 0))
            return new(predicted, IsLimited: true, Weight: 0, Moment: 0);

        var mean = KeyCorrection.ToValue(score + correction, Link);
        var counts = IsLog ? CountsAt(score) : default;
        var error = IsLog ? counts.LogRatio(actual, mean) : actual - mean;
        var influence = Math.Min(1, MaxRelativeEvents * (Events + 1) / (keys * (key.Events + 1.0)));
        var errorExcess = IsLog
            ? ErrorExcess(counts.Residual(actual, mean), uncertainty * counts.Weight(mean))
            : ErrorExcess(error, uncertainty);

        // However often a code for a missing value repeats, it is no new level.
        if (hasSentinelInput || IsSentinel(actual, errorExcess))
            return new(predicted, IsLimited: true, Weight: 0, Moment: 0);

        var isRepeated = errorExcess > 1 && Tail.Values.Contains(actual);
        var plausibility = recency.IsLate
            ? key.Tolerance.CheckLate(Math.Max(errorExcess, inputExcess))
            : key.Tolerance.Check(error, errorExcess, inputExcess, isRepeated);
        if (plausibility is Plausibility.Limited)
        {
            if (inputExcess > 1)
                WidenScales(terms, influence);
            else if (!recency.IsLate)
            {
                Tail.AddLimited(actual, errorExcess);
                var weight = IsLog
                    ? 0
                    : Math.Min(1, LimitedSquaredDeviations * Noise / (error * error));
                KeySums.Add(sums, terms, weight, weight * (correction + error));
            }
            return new(predicted, IsLimited: true, Weight: 0, Moment: 0);
        }

        Tail.AddPlausible();
        if (actual < LowestTarget && !Sentinels.Include(actual))
            LowestTarget = actual;
        var isNewLevel = plausibility is Plausibility.NewLevel;
        var (curvature, gradient) = Link switch
        {
            Link.Logit => MatchMoments(score + correction, uncertainty, actual),
            Link.Log when !isNewLevel => counts.Match(actual, mean, uncertainty),
            _ => (1, error),
        };
        if (isNewLevel)
            key.ForgetLevel(Terms);
        else if (!IsBinary)
        {
            var residual = UpdateNoise(
                gradient / Math.Sqrt(curvature),
                uncertainty * curvature,
                influence * recency.Weight
            );

            // As a factor, the echo of one peak would overshoot.
            if (!recency.IsLate && !IsLog)
                LearnSerial(averages, residual, key.Events < MinSerialEvents ? 0 : influence);
        }
        else if (!recency.IsLate)
            LearnSerial(averages, error, recent, predicted, actual, influence);

        // Sampling a key whenever its age doubles keeps the busiest keys from deciding alone, and makes the cost small.
        if (long.IsPow2(key.Events) && Noise > 0 && influence >= 1)
            UpdateVariances(sums, equations, deviations);

        var response = (curvature * correction) + gradient;
        KeySums.Add(
            sums,
            terms,
            recency.Weight * curvature,
            recency.Weight * response,
            recency.Retention
        );
        UpdateScales(terms, influence);
        return new(predicted, IsLimited: false, curvature, response + (curvature * score));
    }

    /// <param name="score">Stands in for the typical shared score before the first event.</param>
    public CountLikelihood CountsAt(double score) =>
        new(Math.Exp(ScaleWeight(1) > 0 ? Means[1] : score));

    private static double InitialVariance(int term) =>
        term == 0 ? InitialOffsetVariance : InitialSlopeVariance;

    // A window of an eighth of the history lets the fixed-point iteration converge early, and the estimate settle later.
    private static double Window(double count, double limit) =>
        Math.Min(MinWindow + (count / 8.0), limit);

    /// <summary>
    /// Returns the precision and the gradient of the Gaussian observation that matches a binary one, by quadrature over the log-odds.
    /// The likelihood's own curvature vanishes at a confident mistake, which would make a young key overshoot.
    /// </summary>
    private static (double Curvature, double Gradient) MatchMoments(
        double score,
        double variance,
        double actual
    )
    {
        var deviation = Math.Sqrt(variance);
        var sign = (2 * actual) - 1;
        var mass = 0.0;
        var first = 0.0;
        var second = 0.0;
        foreach (var (node, density) in Nodes)
        {
            var weight =
                density
                / (1 + Math.Exp(Math.Min(-sign * (score + (deviation * node)), MaxExponent)));
            mass += weight;
            first += weight * node;
            second += weight * node * node;
        }

        var shift = first / mass;
        var remaining = Math.Clamp((second / mass) - (shift * shift), MinRemainingVariance, 1);
        return (((1 / remaining) - 1) / variance, shift / (remaining * deviation));
    }

    // An estimate from few events may be far too small.
    private static double Leeway(double weight) => 1 + (WarmUpEvents / weight);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private double ScaleWeight(int term) => ScaleWeights?[term] ?? Events;

    // The prior of the offset has heavy tails: a key that is far from all others is not shrunk towards them.
    private double OffsetPrecision(double[] sums)
    {
        var precision = PriorPrecision(0);
        if (IsBinary || sums[0] < 1)
            return precision;

        var mean = sums[Triangle] / sums[0];
        return mean * mean > MaxSquaredDeviations * Noise * ((1 / precision) + (1 / sums[0]))
            ? Noise / (mean * mean)
            : precision;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private double PriorPrecision(int term) =>
        double.ClampNative(
            (Evidence[term] + PriorWeight)
                / (SquaredWeights[term] + (PriorWeight * InitialVariance(term))),
            IsBinary ? MinBinaryPrecision : MinPrecision,
            MaxPrecision
        );

    // A term is unused until its scale is known, and if it varies too little for the sums' precision.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private double Deviation(int term) =>
        ScaleWeight(term) >= WarmUpEvents
        && Math.Sqrt(Variances[term]) is var deviation
        && deviation > MinRelativeDeviation * Math.Abs(Means[term])
            ? deviation
            : 0;

    /// <summary>Standardizes a key's sums and an event's terms, which it also limits, and returns the correction and its variance.</summary>
    private (double Mean, double Variance) Eliminate(
        double[] sums,
        Span<double> terms,
        Span<double> deviations,
        NormalEquations equations
    )
    {
        var n = Terms;
        Span<double> scales = stackalloc double[NormalEquations.StrideOf(n)];
        Span<double> precisions = stackalloc double[n];
        deviations[0] = 1;
        scales[0] = 1;
        precisions[0] = OffsetPrecision(sums);
        for (var j = 1; j < n; j++)
        {
            var deviation = Deviation(j);
            deviations[j] = deviation;
            scales[j] = deviation > 0 ? 1 / deviation : 0;
            precisions[j] = PriorPrecision(j);
        }

        var means = Means;
        KeySums.Standardize(sums, means, scales, equations);
        for (var k = 0; k < terms.Length; k++)
        {
            var term = KeyCorrection.Limit(terms[k], means[k], deviations[k]);
            terms[k] = term;
            equations[k][n + 1] = (term - means[k]) * scales[k];
        }

        return equations.Eliminate(precisions);
    }

    /// <summary>Returns the error with the cap on its influence.</summary>
    /// <param name="uncertainty">The variance of the key's correction, in units of the noise.</param>
    private double UpdateNoise(double error, double uncertainty, double influence)
    {
        if (
            Events >= WarmUpEvents
            && Noise > 0
            && Math.Sqrt(MaxSquaredDeviations * Noise * (1 + uncertainty)) is var limit
        )
            error = Math.Clamp(error, -limit, limit);
        Noise +=
            influence
            * ((error * error / (1 + uncertainty)) - Noise)
            / Math.Min(Weight + 1, Window(Weight, NoiseWindow));

        // A young key's error is mostly its offset, which the correction absorbs at once.
        return error / (1 + uncertainty);
    }

    private void LearnSerial(Span<double> averages, double error, double influence)
    {
        Serial.Learn(averages, influence, influence * error, penalty: SerialPenalty * Noise);
        SerialCorrelation.Remember(averages, error);
    }

    private void LearnSerial(
        Span<double> averages,
        double error,
        double recent,
        double predicted,
        double actual,
        double influence
    )
    {
        var curvature = Math.Max(predicted * (1 - predicted), MinCurvature);
        Serial.Learn(
            averages,
            influence * curvature,
            influence * ((curvature * recent) + actual - predicted),
            penalty: 2
        );
        SerialCorrelation.Remember(averages, error);
    }

    private void UpdateVariances(
        double[] sums,
        NormalEquations equations,
        ReadOnlySpan<double> deviations
    )
    {
        var retention = 1 - (1 / Window(Samples, PriorWindow));
        Samples++;
        Span<double> weights = stackalloc double[Terms];
        Span<double> variances = stackalloc double[Terms];
        equations.Solve(weights);
        equations.ComputeVariances(variances);
        for (var j = 0; j < Terms; j++)
        {
            if (deviations[j] == 0)
                continue;

            var (squared, evidence) = Measure(sums, j, weights[j], variances[j]);
            SquaredWeights[j] = (retention * SquaredWeights[j]) + squared;
            Evidence[j] = (retention * Evidence[j]) + evidence;
        }
    }

    private (double Squared, double Evidence) Measure(
        double[] sums,
        int term,
        double weight,
        double variance
    )
    {
        var precision = PriorPrecision(term);
        var own = term == 0 ? OffsetPrecision(sums) : precision;
        var evidence = double.ClampNative(1 - (variance * own), 0, 1);
        return (
            double.MinNative(weight * weight / Noise, MaxSquaredDeviations * evidence / precision),
            evidence
        );
    }

    // The offset's mean stays zero, so that it is not centered.
    private void UpdateScales(ReadOnlySpan<double> terms, double influence)
    {
        for (var j = 1; j < Terms; j++)
            UpdateScale(j, terms[j], influence);
        Events++;
        Discount += 1 - influence;
    }

    // Extreme inputs become plausible if they are frequent, as after a change of the unit.
    private void WidenScales(ReadOnlySpan<double> terms, double influence)
    {
        for (var j = 1; j < Terms; j++)
            UpdateScale(
                j,
                KeyCorrection.Limit(
                    terms[j],
                    Means[j],
                    Math.Max(Math.Sqrt(Variances[j]), double.Epsilon)
                ),
                influence
            );
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void UpdateScale(int term, double value, double influence)
    {
        ScaleWeights ??= [.. Enumerable.Repeat<double>(Events, Terms)];
        ref var weight = ref ScaleWeights[term];
        ref var mean = ref Means[term];
        ref var variance = ref Variances[term];
        weight += influence;
        var step = influence / double.MinNative(weight, MaxScaleWeight);
        var difference = value - mean;
        mean += step * difference;
        variance = (1 - step) * (variance + (step * difference * difference));
    }
}
