namespace OrleansMl.Contracts.Datasets;

/// <summary>Marks a commit that rearranges rows that were imported earlier, for example to add the rows of an unblocked version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetRevision")]
public sealed record DatasetRevision
{
    /// <summary>The decisions to block or unblock earlier versions. They are stored atomically with the new version.</summary>
    [Id(0)]
    public required IReadOnlyList<DatasetVerdict> Verdicts { get; init; }
}
