using OrleansMl.Core.Incidents.Rules;

namespace OrleansMl.Core.Incidents;

/// <summary>Applies the rules to one column of a block. They compare it with the blocks of its history, and with the previous sound block.</summary>
internal sealed class ColumnCheck
{
    private readonly ColumnRules _rules;
    private readonly ColumnValues _values;

    public ColumnCheck(ColumnRules rules, ColumnValues values)
    {
        _rules = rules;
        _values = values;
        Gaps = [.. rules.Gaps.Select(rule => rule.Find(values)).OfType<Incident>()];
        if (values.Limits.Blocks.Count == 0)
            return;

        foreach (var placeholder in Gaps.Select(gap => gap.Value).OfType<double>())
            _values = _values with
            {
                Sorted = Array.FindAll(_values.Sorted, value => value != placeholder),
            };
        Summary = BlockSummary.Of(values.Column, _values.Sorted);
        Previous = values.Memory.Sound ?? values.Limits.Blocks[^1];
    }

    /// <summary>The faults that leave the other values intact.</summary>
    public IReadOnlyList<Incident> Gaps { get; }

    /// <summary>The values without placeholders; null if they are too few, or if the history has none.</summary>
    public BlockSummary? Summary { get; }

    public BlockSummary? Previous { get; }

    /// <summary>Whether the block has one value although every earlier block had others.</summary>
    public bool IsUnusuallyConstant => _values.IsUnusuallyConstant(Summary);

    /// <summary>Returns the fault of the values themselves, or null.</summary>
    public Incident? FindChange(BlockTiming timing)
    {
        if (Summary is not { } block || Previous is not { } previous)
            return null;

        var change = new ColumnChange(_values, block, previous, timing);
        return _rules
            .Changes.Select(rule => rule.Find(change))
            .FirstOrDefault(found => found is not null);
    }
}
