namespace OrleansMl.Core.Incidents;

/// <summary>The incidents of a block, and what the detector should remember of it.</summary>
public sealed class BlockFindings
{
    private readonly IReadOnlyList<ColumnMemory> _memory;
    private readonly IReadOnlyList<BlockSummary?> _summaries;
    private readonly HashSet<int> _unrelated;

    internal BlockFindings(
        IReadOnlyList<Incident> incidents,
        IReadOnlyList<ColumnMemory> memory,
        IReadOnlyList<BlockSummary?> summaries
    )
    {
        _memory = memory;
        _summaries = summaries;
        _unrelated = [.. incidents.Where(IsRelation).SelectMany(incident => incident.Columns)];
        Incidents = incidents;
    }

    public IReadOnlyList<Incident> Incidents { get; }

    /// <summary>Returns whether an incident is one that sound data shows in a single block now and then, and the previous block did not.</summary>
    public bool IsUnconfirmed(Incident incident) =>
        IsRelation(incident) && !incident.Columns.Any(column => _memory[column].WasUnrelated);

    /// <summary>Returns the memory for the next block.</summary>
    /// <param name="reported">The incidents that count as faults. A harmless jump becomes the new normal.</param>
    public IReadOnlyList<ColumnMemory> Remember(IReadOnlyList<Incident> reported) =>
        [
            .. _memory.Select(
                (memory, column) =>
                    Remember(memory, column, reported) with
                    {
                        WasUnrelated = _unrelated.Contains(column),
                    }
            ),
        ];

    private static bool IsRelation(Incident incident) =>
        incident.Cause is IncidentCause.LostRelation;

    private ColumnMemory Remember(ColumnMemory memory, int column, IReadOnlyList<Incident> reported)
    {
        if (_summaries[column] is not { } block)
            return memory;

        var fault = reported
            .Concat(Incidents.Where(incident => incident.Cause is IncidentCause.Stuck))
            .FirstOrDefault(incident =>
                incident.Columns.Contains(column)
                && incident.Cause is not (IncidentCause.MissingValues or IncidentCause.Placeholder)
            );
        return fault is not null
            ? memory with
            {
                Faulty = block,
                Cause = fault.Cause,
                Shift = fault.Cause is IncidentCause.Shifted ? (int)fault.Value!.Value : 0,
            }
            : new ColumnMemory
            {
                Sound = block,
                SoundBlocks = memory.SoundBlocks + 1,
                MaxTopFraction = Math.Max(memory.MaxTopFraction, block.TopFraction),
            };
    }
}
