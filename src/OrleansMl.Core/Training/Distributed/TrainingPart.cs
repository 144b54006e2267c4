namespace OrleansMl.Core.Training.Distributed;

/// <summary>A slot's partition of the training rows.</summary>
/// <param name="Place">The zero-based rank. Rank 0 leads: it evaluates, checkpoints and exports the model.</param>
/// <param name="Of">The number of partitions.</param>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingPart")]
public sealed record TrainingPart([property: Id(0)] int Place, [property: Id(1)] int Of)
{
    /// <summary>All rows on one slot.</summary>
    public static TrainingPart Whole { get; } = new(0, 1);

    /// <summary>Whether this slot is a follower.</summary>
    public bool Follows => Place > 0;

    /// <summary>Returns this partition's row count, given the total.</summary>
    public long RowsOf(long rows) => (rows + Of - 1 - Place) / Of;
}
