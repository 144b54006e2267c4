using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Features.Joins;

/// <summary>What all shards of a training set share.</summary>
/// <param name="Time">The time column of <paramref name="Rows"/>.</param>
internal sealed record JoinJob(
    DatasetVersionId Rows,
    string? Time,
    IReadOnlyList<JoinJob.Selection> Views
)
{
    /// <summary>One view of the join.</summary>
    /// <param name="Pins">The versions of the view and of its sources.</param>
    /// <param name="Columns">The columns that it adds.</param>
    /// <param name="Files">The files of its root; null if its features are predictions.</param>
    internal sealed record Selection(
        string View,
        IReadOnlyList<string> Pins,
        IReadOnlyList<DatasetColumn> Columns,
        IReadOnlyList<ArtifactId>? Files
    );
}
