namespace OrleansMl.Core.Averaging;

/// <summary>The base class for strategies that use the example-weighted mean.</summary>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
public abstract class MeanStrategy(int maxExamples) : IServerStrategy
{
    /// <inheritdoc/>
    public abstract string Name { get; }

    /// <inheritdoc/>
    public int Sums => 1;

    /// <inheritdoc/>
    public virtual IReadOnlyList<StrategySlot> Slots => [];

    /// <inheritdoc/>
    public double MaxCoefficient => maxExamples;

    /// <inheritdoc/>
    public virtual bool NeedsAllWeights => false;

    /// <inheritdoc/>
    public virtual Contribution Weigh(UpdateMetadata metadata, int staleness)
    {
        var weight = Weight(metadata);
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
    protected double Weight(UpdateMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        return metadata.Examples >= 1
            ? Math.Min(metadata.Examples, maxExamples)
            : throw new InvalidDataException(
                $"The update was trained on {metadata.Examples} examples; expected at least 1."
            );
    }
}
