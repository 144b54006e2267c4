namespace OrleansMl.Core.Incidents;

/// <summary>The extremes of a column over all blocks of one size. Immutable.</summary>
internal sealed class ColumnLimits
{
    /// <param name="blocks">Blocks that overlap by half, oldest first.</param>
    public ColumnLimits(ColumnHistory history, IReadOnlyList<Range> blocks)
    {
        List<BlockSummary> summaries = [];
        foreach (var block in blocks)
        {
            var values = history.Values.AsSpan(block);
            var sorted = BlockSummary.Sort(values);
            MaxMissing = Math.Max(MaxMissing, 1 - ((double)sorted.Length / values.Length));
            if (!history.Column.IsOpaque && BlockSummary.Of(history.Column, sorted) is { } summary)
                summaries.Add(summary);
        }

        Blocks = summaries;
        if (summaries.Count == 0)
            return;

        MaxTopFraction = summaries.Max(block => block.TopFraction);
        MaxZeroFraction = summaries.Max(block => block.ZeroFraction);
        MinDistinct = summaries.Min(block => block.Distinct);
        MaxJump = summaries
            .Zip(summaries.Skip(2), (first, next) => first.DistanceTo(next, history.Column))
            .DefaultIfEmpty(double.PositiveInfinity)
            .Max();
    }

    /// <summary>The blocks that have enough values, oldest first.</summary>
    public IReadOnlyList<BlockSummary> Blocks { get; }

    public double MaxMissing { get; }

    public double MaxTopFraction { get; }

    public double MaxZeroFraction { get; }

    public int MinDistinct { get; }

    /// <summary>The largest distance between a block and the one that follows it.</summary>
    public double MaxJump { get; }
}
