using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>An attack performed by some simulated devices.</summary>
/// <param name="Share">The fraction of devices that attack, 0 to 1.</param>
/// <param name="Factor">The multiplier for attackers' updates, above 0.</param>
/// <param name="Backdoor">The trigger of <see cref="AttackKind.Backdoor"/>.</param>
public sealed record SimulationAttack(
    AttackKind Kind = AttackKind.None,
    double Share = 0,
    double Factor = 1,
    BackdoorTrigger? Backdoor = null
)
{
    /// <summary>Turns an attacker's trained weights into the poisoned weights that it sends.</summary>
    /// <param name="seed">The simulation's seed.</param>
    /// <param name="before">The weights before training.</param>
    /// <param name="weights">The trained weights, modified in place.</param>
    public void Poison(long seed, ReadOnlySpan<float> before, Span<float> weights)
    {
        var factor = Kind switch
        {
            AttackKind.SignFlip => -(float)Factor,
            AttackKind.Scaled or AttackKind.Backdoor => (float)Factor,
            _ => 1,
        };
        if (Kind == AttackKind.Colluding)
            Collude(seed, before, weights);
        else if (factor != 1)
            for (var i = 0; i < weights.Length; i++)
                weights[i] = before[i] + (factor * (weights[i] - before[i]));
    }

    /// <summary>Builds an update with the trained update's norm times the factor. All elements have equal magnitude and seeded signs.</summary>
    private void Collude(long seed, ReadOnlySpan<float> before, Span<float> weights)
    {
        var squares = 0.0;
        for (var i = 0; i < weights.Length; i++)
            squares += Math.Pow((double)weights[i] - before[i], 2);
        var step = (float)(Factor * Math.Sqrt(squares / weights.Length));
        var random = SplitMix64.For(seed, (RandomPurpose)SimulationDraw.Direction, 0);
        for (var i = 0; i < weights.Length; i++)
            weights[i] = before[i] + ((random.Next() & 1) == 0 ? step : -step);
    }
}
