namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>What strategies that work on the mean by examples have in common.</summary>
/// <param name="mostExamples">An update weighs at most as much as one of so many.</param>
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

    /// <summary>An update's examples, as far as they count.</summary>
    /// <exception cref="InvalidDataException">There are none.</exception>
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
