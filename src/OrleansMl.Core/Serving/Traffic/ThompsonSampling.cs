namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// Thompson sampling (Thompson, "On the likelihood that one unknown probability exceeds another", Biometrika 1933): samples each posterior and
/// picks the version with the highest mean, after reserving each version's minimum fraction of traffic.
/// </summary>
public sealed class ThompsonSampling : IArmChooser
{
    private readonly (int Version, ArmPosterior Posterior)[] _arms;
    private readonly double _minShare;

    /// <param name="arms">At least one arm.</param>
    /// <param name="minShare">Each arm's minimum fraction of requests.</param>
    public ThompsonSampling(
        IEnumerable<(int Version, ArmPosterior Posterior)> arms,
        double minShare
    )
    {
        _arms = [.. arms];
        if (_arms.Length == 0)
            throw new ArgumentException(
                "Thompson sampling requires at least one arm.",
                nameof(arms)
            );
        _minShare = minShare;
        Versions = [.. _arms.Select(arm => arm.Version)];
    }

    /// <inheritdoc/>
    public IReadOnlyList<int> Versions { get; }

    /// <inheritdoc/>
    public int Choose(string? key, ITrafficRandom random)
    {
        if (_minShare > 0)
        {
            var place = random.NextUnit() / _minShare;
            if (place < _arms.Length)
                return _arms[(int)place].Version;
        }
        return _arms[Best(random)].Version;
    }

    /// <summary>Estimates by Monte Carlo sampling each version's probability of having the highest mean outcome.</summary>
    public IReadOnlyDictionary<int, double> BestProbabilities(ITrafficRandom random, int draws)
    {
        var wins = new int[_arms.Length];
        for (var i = 0; i < draws; i++)
            wins[Best(random)]++;
        return _arms
            .Index()
            .ToDictionary(arm => arm.Item.Version, arm => (double)wins[arm.Index] / draws);
    }

    private int Best(ITrafficRandom random)
    {
        var best = 0;
        var highest = double.NegativeInfinity;
        for (var i = 0; i < _arms.Length; i++)
        {
            var draw = _arms[i].Posterior.Draw(random);
            if (draw > highest)
            {
                best = i;
                highest = draw;
            }
        }
        return best;
    }
}
