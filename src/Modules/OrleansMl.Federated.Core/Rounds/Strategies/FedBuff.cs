using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>
/// Buffered asynchronous aggregation: <c>w += η/K Σ Δₖ/√(1 + τₖ)</c> over a buffer of K updates, where τₖ is the staleness in versions (Nguyen
/// et al. 2022, Algorithm 1 with the weight of section 5).
/// </summary>
/// <param name="learningRate">η.</param>
public sealed class FedBuff(double learningRate) : IServerStrategy
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "fedbuff";

    /// <inheritdoc/>
    public string Name => Type;

    /// <inheritdoc/>
    public int Sums => 1;

    /// <inheritdoc/>
    public IReadOnlyList<StrategySlot> Slots => [];

    /// <inheritdoc/>
    public double MaxCoefficient => 1;

    /// <inheritdoc/>
    public Contribution Weigh(UpdateMetadata metadata, int staleness)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(staleness);
        return new(1 / Math.Sqrt(1.0 + staleness), A: 1);
    }

    /// <inheritdoc/>
    public double Factor(int set, RoundTotals totals)
    {
        ArgumentNullException.ThrowIfNull(totals);
        return 1 / totals.A;
    }

    /// <inheritdoc/>
    public void Apply(in StrategyWindow window) =>
        FedAvg.Step(window.Weights, window.Delta, learningRate);
}
