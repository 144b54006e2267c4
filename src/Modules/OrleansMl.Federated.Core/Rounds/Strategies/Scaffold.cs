using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>
/// Corrects client drift with control variates: <c>x += η · mean(yᵢ − x); c += |S|/N · mean(cᵢ⁺ − cᵢ)</c> (Karimireddy et al. 2020, Algorithm
/// 1). All updates have equal weight. Devices receive c with the weights and send their control variate delta with the weight delta.
/// </summary>
/// <param name="learningRate">η, the global learning rate.</param>
public sealed class Scaffold(double learningRate) : IServerStrategy
{
    /// <summary>The strategy's name in a configuration.</summary>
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
    public Contribution Weigh(UpdateMetadata metadata, int staleness) => new(1, 1, A: 1);

    /// <inheritdoc/>
    public double Factor(int set, RoundTotals totals)
    {
        ArgumentNullException.ThrowIfNull(totals);
        // Devices may have left since, so never divide by fewer than responded.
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
