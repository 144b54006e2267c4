namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>A window of a strategy's slots, one after the other.</summary>
/// <param name="values">Slots · elements numbers.</param>
/// <param name="elements">Of the window.</param>
public readonly ref struct StrategySlots(Span<double> values, int elements)
{
    private readonly Span<double> _values = values;

    /// <summary>A slot's window, to be changed in place.</summary>
    /// <param name="slot">Its place in <see cref="IServerStrategy.Slots"/>.</param>
    public Span<double> this[int slot] => _values.Slice(slot * elements, elements);
}
