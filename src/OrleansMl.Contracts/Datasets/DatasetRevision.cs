using System.ComponentModel;

namespace OrleansMl.Contracts.Datasets;

/// <summary>Marks a dataset change that rearranges rows that were already imported. For example, unblocking a version puts its rows back into the dataset.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetRevision")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DatasetRevision
{
    /// <summary>The decisions to block or unblock earlier versions. The decisions are stored atomically with the new dataset version.</summary>
    [Id(0)]
    public required IReadOnlyList<DatasetVerdict> Verdicts { get; init; }
}
