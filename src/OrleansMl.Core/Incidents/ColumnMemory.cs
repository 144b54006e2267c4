namespace OrleansMl.Core.Incidents;

/// <summary>What the detector remembers of a column's live blocks.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ColumnMemory")]
public sealed record ColumnMemory
{
    /// <summary>The latest sound block; null before the first. An incident never replaces it, so a lasting fault stays one.</summary>
    [Id(0)]
    public BlockSummary? Sound { get; init; }

    /// <summary>The number of sound blocks so far.</summary>
    [Id(1)]
    public int SoundBlocks { get; init; }

    /// <summary>The largest <see cref="BlockSummary.TopFraction"/> of those. A window can be too short for a slow input to change.</summary>
    [Id(2)]
    public double MaxTopFraction { get; init; }

    /// <summary>The previous block, if it had an incident.</summary>
    [Id(3)]
    public BlockSummary? Faulty { get; init; }

    /// <summary>The cause of that incident.</summary>
    [Id(4)]
    public IncidentCause? Cause { get; init; }

    /// <summary>Whether the previous block lost its relation to the other columns, which happens to single sound blocks too.</summary>
    [Id(5)]
    public bool WasUnrelated { get; init; }

    /// <summary>The steps by which a cyclic column was ahead in the previous block; 0 if it was not.</summary>
    [Id(6)]
    public int Shift { get; init; }
}
