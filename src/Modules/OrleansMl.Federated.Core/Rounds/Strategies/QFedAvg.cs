using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>
/// Weighs devices by their loss, so that the model serves them more evenly: <c>w −= Σ Δ'ₖ / Σ hₖ</c> with
/// <c>Δ'ₖ = Fₖ^q L(w − wₖ)</c> and <c>hₖ = qFₖ^(q−1)‖L(w − wₖ)‖² + LFₖ^q</c>, Fₖ the loss before training and L one over the devices'
/// learning rate (Li et al. 2020, "Fair Resource Allocation in Federated Learning", Algorithm 2).
/// </summary>
/// <param name="q">The fairness exponent. 0 weights all devices equally; larger values emphasize high losses.</param>
/// <param name="smoothness">L.</param>
/// <param name="maxLoss">The cap on the loss, which bounds one device's weight.</param>
public sealed class QFedAvg(double q, double smoothness, double maxLoss) : IServerStrategy
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "qfedavg";

    /// <summary>Keeps the power of a loss of 0 finite, as the authors' own code does.</summary>
    private const double MinLoss = 1e-10;

    /// <inheritdoc/>
    public string Name => Type;

    /// <inheritdoc/>
    public int Sums => 1;

    /// <inheritdoc/>
    public IReadOnlyList<StrategySlot> Slots => [];

    /// <inheritdoc/>
    public double MaxCoefficient => Math.Pow(maxLoss + MinLoss, q) * smoothness;

    /// <inheritdoc/>
    public Contribution Weigh(UpdateMetadata metadata, int staleness)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        if (!(metadata.Loss >= 0))
            throw new InvalidDataException(
                $"The update reports a loss of {metadata.Loss}, but {Type} requires a loss of at least 0. Report the loss measured before training."
            );
        var loss = Math.Min(metadata.Loss, maxLoss) + MinLoss;
        var coefficient = Math.Pow(loss, q) * smoothness;
        var length = smoothness * metadata.Norm;
        return new(coefficient, A: (q * Math.Pow(loss, q - 1) * length * length) + coefficient);
    }

    /// <inheritdoc/>
    public double Factor(int set, RoundTotals totals)
    {
        ArgumentNullException.ThrowIfNull(totals);
        return 1 / totals.A;
    }

    /// <inheritdoc/>
    public void Apply(in StrategyWindow window) => FedAvg.Step(window.Weights, window.Delta, 1);
}
