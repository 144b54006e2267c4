namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>
/// Corrects the devices' drift by control variates: <c>x += η · mean(yᵢ − x); c += |S|/N · mean(cᵢ⁺ − cᵢ)</c> (Karimireddy et al. 2020,
/// Algorithm 1). All updates count alike. Devices get c with the weights, and send the change of their own beside that of the weights.
/// </summary>
/// <param name="learningRate">η, the global one.</param>
public sealed class Scaffold(double learningRate) : IServerStrategy
{
    /// <summary>Its name in a configuration.</summary>
    public const string Type = "scaffold";

    /// <inheritdoc/>
    public string Name => Type;

    /// <inheritdoc/>
    public int Sums => 2;

    /// <inheritdoc/>
    public IReadOnlyList<StrategySlot> Slots { get; } = [new("control", ForDevices: true)];

    /// <inheritdoc/>
    public double MaxCoefficient => 1;

    /// <inheritdoc/>
    public Contribution Weigh(UpdateFacts facts, int staleness) => new(1, 1, A: 1);

    /// <inheritdoc/>
    public double Factor(int set, RoundTotals totals)
    {
        ArgumentNullException.ThrowIfNull(totals);
        // A device may have left since: no mean is over fewer than those that answered.
        return set == 0 ? 1 / totals.A : 1 / Math.Max(totals.Population, totals.A);
    }

    /// <inheritdoc/>
    public void Apply(in StrategyWindow window)
    {
        FedAvg.Step(window.Weights, window.Delta, learningRate);
        var control = window.Slots[0];
        for (var i = 0; i < control.Length; i++)
            control[i] += window.Control[i];
    }
}
