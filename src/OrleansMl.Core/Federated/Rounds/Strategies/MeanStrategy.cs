namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>The base class for strategies that use the example-weighted mean.</summary>
/// <param name="mostExamples">The cap on an update's weight, in examples.</param>
public abstract class MeanStrategy(int mostExamples) : IServerStrategy
{
    /// <inheritdoc/>
    public abstract string Name { get; }

    /// <inheritdoc/>
    public int Sums => 1;

    /// <inheritdoc/>
    public virtual IReadOnlyList<StrategySlot> Slots => [];

    /// <inheritdoc/>
    public double MaxCoefficient => mostExamples;

    /// <inheritdoc/>
    public virtual Contribution Weigh(UpdateFacts facts, int staleness)
    {
        var weight = Weight(facts);
        return new(weight, A: weight);
    }

    /// <inheritdoc/>
    public virtual double Factor(int set, RoundTotals totals)
    {
        ArgumentNullException.ThrowIfNull(totals);
        return 1 / totals.A;
    }

    /// <inheritdoc/>
    public abstract void Apply(in StrategyWindow window);

    /// <summary>Returns an update's capped example count.</summary>
    /// <exception cref="InvalidDataException">The update has no examples.</exception>
    protected double Weight(UpdateFacts facts)
    {
        ArgumentNullException.ThrowIfNull(facts);
        return facts.Examples >= 1
            ? Math.Min(facts.Examples, mostExamples)
            : throw new InvalidDataException(
                $"The update was trained on {facts.Examples} examples; expected at least 1."
            );
    }
}
