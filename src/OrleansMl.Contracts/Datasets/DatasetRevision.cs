namespace OrleansMl.Contracts.Datasets;

/// <summary>Marks a commit that rearranges previously imported rows, for example to restore the rows of a version that has been unblocked.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetRevision")]
public sealed record DatasetRevision
{
    /// <summary>The decisions to block or unblock earlier versions. The decisions are stored atomically with the new dataset version.</summary>
    [Id(0)]
    public required IReadOnlyList<DatasetVerdict> Verdicts { get; init; }
}
