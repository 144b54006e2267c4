using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Privacy;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Rounds;

/// <summary>
/// Applies differential privacy to aggregation (McMahan et al. 2018, arXiv 1710.06963). Updates are weighted equally and clipped on arrival;
/// the sum is noised and divided by a denominator that is independent of participation.
/// </summary>
internal sealed class RoundPrivacy
{
    /// <summary>Fractional bits for the count of unclipped updates, whose noise is not an integer.</summary>
    private const int CountBits = 20;

    /// <summary>Masked sums have about 15 fractional bits, and others about 30.</summary>
    private const int SecureExtraBits = 12;

    private readonly PrivacySpec _privacy;
    private readonly FederatedSpec _spec;
    private readonly RoundPlan _plan;
    private readonly double _noise;

    private RoundPrivacy(CombineRound request, PrivacySpec privacy)
    {
        Check(request.Spec);
        _privacy = privacy;
        _spec = request.Spec;
        _plan = request.Round;
        var poisson = _spec.Cohort.Selection is CohortSelection.Poisson;
        Denominator = Math.Max(
            1,
            poisson ? _spec.Cohort.Rate * request.Population : _spec.Cohort.Size
        );
        _noise =
            privacy.Noise > 0 ? privacy.Noise : FederatedPlanner.FindNoise(_spec).Privacy!.Noise;
        Spent = Charge(request.Privacy);
    }

    public double Denominator { get; }

    /// <summary>The budget spent once the round's weights are released.</summary>
    public PrivacySpent Spent { get; }

    /// <summary>Whether central DP applies, in which case the server releases no other device-reported data.</summary>
    public bool IsCentral => _privacy.Type is PrivacyKind.Central;

    /// <summary>Returns a round's privacy settings, or null if the job has none.</summary>
    /// <exception cref="InvalidOperationException">The round would exceed the budget, so its weights must not be released.</exception>
    public static RoundPrivacy? Of(CombineRound request) =>
        request.Spec.Privacy is { } privacy ? new RoundPrivacy(request, privacy) : null;

    /// <summary>Rejects a local DP spec without noise, which would invalidate the privacy accounting.</summary>
    /// <exception cref="InvalidInputException">Local DP is configured without noise.</exception>
    public static void Check(FederatedSpec spec)
    {
        if (spec.Privacy is { Type: PrivacyKind.Local, Noise: <= 0 })
            throw new InvalidInputException(
                "privacy.noise: expected a number above 0 when devices add their own noise, got 0."
            );
    }

    /// <summary>Returns the noise of DP-FTRL for a training round, or null if the job's noise is independent.</summary>
    /// <param name="elements">The number of elements per update.</param>
    public CorrelatedSumNoise? Correlated(long elements)
    {
        if (_privacy.Correlation is not { } matrix)
            return null;

        // Rounding the earlier noise can add one unit to each element in each round.
        var extra = _spec.Secure is null ? 0 : SecureExtraBits;
        var rounding = _noise * Math.Sqrt((double)elements * _spec.Stop.Rounds);
        var deviation = DiscreteGaussian.Deviation(
            _noise,
            _plan.ClipNorm,
            _plan.ScaleBits,
            elements
        );
        return new(matrix, Math.ScaleB(deviation, extra) + rounding, extra);
    }

    /// <summary>Returns the standard deviation of all noise in one of a measurement's sums, in units of the sums.</summary>
    public double MeasuredDeviation(int updates) =>
        DiscreteGaussian.Deviation(
            _plan.Plan.Privacy is { Noise: > 0 and var own } ? own * Math.Sqrt(updates) : _noise,
            _plan.ClipNorm,
            _plan.ScaleBits,
            _plan.Plan.Measure!.Length
        );

    /// <summary>Returns the independent noise to add to the sums, or null if devices added it or it is correlated.</summary>
    /// <param name="elements">The number of elements per update.</param>
    public ISumNoise? Noise(long elements)
    {
        // With secure aggregation, devices add the noise, so that no party sees the exact sum.
        if (!IsCentral || (_spec.Secure is not null && _privacy.Correlation is null))
            return null;
        if (_plan.Plan.Measure is not null)
            return new SumNoise(
                DiscreteGaussian.Deviation(_noise, _plan.ClipNorm, _plan.ScaleBits, elements)
            );
        if (_privacy.Correlation is not null)
            return null;

        var noise = _privacy.Adaptive is { } adaptive
            ? AdaptiveClip.DeltaNoise(_noise, CountNoise(adaptive))
            : _noise;
        return new SumNoise(
            DiscreteGaussian.Deviation(noise, _plan.ClipNorm, _plan.ScaleBits, elements)
        );
    }

    /// <summary>Computes the next round's clipping norm.</summary>
    /// <param name="whole">The number of updates within this round's clipping norm.</param>
    /// <param name="updates">All updates of this round.</param>
    public double NextClip(int whole, int updates)
    {
        if (_privacy.Adaptive is not { } adaptive)
            return _plan.ClipNorm;

        // The count is centered on the quantile, so that missing devices do not move the clip. It is scaled so that adding or
        // removing a device changes it by at most 1/2, which is the sensitivity that AdaptiveClip.DeltaNoise assumes.
        var quantile = adaptive.Quantile;
        var scale = 2 * Math.Max(quantile, 1 - quantile);
        var perUnclipped = (long)Math.ScaleB((1 - quantile) / scale, CountBits);
        var perClipped = (long)Math.ScaleB(quantile / scale, CountBits);
        Span<long> count = [(whole * perUnclipped) - ((updates - whole) * perClipped)];
        new DiscreteGaussian().Add(count, Math.ScaleB(CountNoise(adaptive), CountBits));
        return AdaptiveClip.Next(
            _plan.ClipNorm,
            quantile + (scale * Math.ScaleB((double)count[0], -CountBits) / Denominator),
            quantile,
            adaptive.Rate
        );
    }

    private double CountNoise(AdaptiveClipSpec adaptive) =>
        adaptive.CountNoise > 0
            ? adaptive.CountNoise
            : AdaptiveClip.DefaultCountNoise(_spec.Cohort.Size);

    private PrivacySpent Charge(PrivacySpent? before)
    {
        var spec = _spec with { Privacy = _privacy with { Noise = _noise } };
        var training = _plan.Plan.Measure is null ? 1 : 0;
        var spent = FederatedPlanner.ComputePrivacySpent(
            spec,
            before,
            training,
            measurements: 1 - training
        );
        return spent.Epsilon <= _privacy.Epsilon
            ? spent
            : throw new InvalidOperationException(
                $"The privacy budget is exhausted: this round would raise ε to {spent.Epsilon:0.###}, above the limit of {_privacy.Epsilon:0.###}. The round's updates are discarded."
            );
    }
}
