using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// The posterior of a version's mean outcome. Binary outcomes use Beta(α + successes, β + failures). Numeric outcomes use the
/// normal-inverse-gamma posterior (Murphy, "Conjugate Bayesian analysis of the Gaussian distribution", 2007, section 3), whose marginal for the
/// mean is a Student t.
/// </summary>
public sealed class ArmPosterior
{
    private readonly bool _isBinary;
    private readonly double _first;
    private readonly double _second;
    private readonly double _mean;
    private readonly double _weight;

    private ArmPosterior(bool isBinary, double first, double second, double mean, double weight)
    {
        _isBinary = isBinary;
        _first = first;
        _second = second;
        _mean = mean;
        _weight = weight;
    }

    /// <summary>The posterior mean.</summary>
    public double Mean => _isBinary ? _first / (_first + _second) : _mean;

    /// <summary>Updates the prior with the observed outcomes.</summary>
    public static ArmPosterior Of(BanditPolicy prior, OutcomeKind kind, OutcomeTally outcomes)
    {
        ArgumentNullException.ThrowIfNull(prior);
        ArgumentNullException.ThrowIfNull(outcomes);
        double n = outcomes.Count;
        if (kind == OutcomeKind.Binary)
            return new(
                true,
                prior.PriorSuccesses + outcomes.Sum,
                prior.PriorFailures + n - outcomes.Sum,
                0,
                0
            );
        var weight = prior.PriorWeight + n;
        var mean = ((prior.PriorWeight * prior.PriorMean) + outcomes.Sum) / weight;
        var observed = n == 0 ? prior.PriorMean : outcomes.Sum / n;
        var scatter = SampleSummary.Of(outcomes).SquaredDeviations;
        var apart = observed - prior.PriorMean;
        var shape = (prior.PriorWeight + n) / 2;
        var scale =
            (prior.PriorWeight * prior.PriorDeviation * prior.PriorDeviation / 2)
            + (scatter / 2)
            + (prior.PriorWeight * n * apart * apart / (2 * weight));
        return new(false, shape, scale, mean, weight);
    }

    /// <summary>Draws a mean outcome.</summary>
    public double Draw(ITrafficRandom random)
    {
        if (_isBinary)
            return random.NextBeta(_first, _second);
        var precision = random.NextGamma(_first) / _second;
        return _mean + (random.NextNormal() / Math.Sqrt(_weight * precision));
    }
}
