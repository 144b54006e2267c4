namespace OrleansMl.Core.Averaging;

/// <summary>A window of each of a strategy's slots, stored contiguously.</summary>
/// <param name="values">The slots · elements values.</param>
/// <param name="elements">The window's length.</param>
public readonly ref struct StrategySlots(Span<double> values, int elements)
{
    private readonly Span<double> _values = values;

    /// <summary>A slot's window, to be changed in place.</summary>
    /// <param name="slot">An index into <see cref="IServerStrategy.Slots"/>.</param>
    public Span<double> this[int slot] => _values.Slice(slot * elements, elements);
}
