using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Labeling.Voters;

namespace OrleansMl.Labeling.Votes;

/// <summary>A labeling function that was checked against a dataset version.</summary>
/// <param name="Function">The function.</param>
/// <param name="Columns">The columns that it reads.</param>
/// <param name="Open">Prepares it to run. The caller disposes of the result.</param>
public sealed record BoundFunction(
    LabelingFunction Function,
    IReadOnlyList<DatasetColumn> Columns,
    Func<CancellationToken, Task<Voter>> Open
)
{
    /// <summary>The lineage name of the lookup dataset or model version that it uses; null if it has none.</summary>
    public string? Source { get; init; }

    /// <summary>The lineage names of the feature views and tables that its model reads.</summary>
    public IReadOnlyList<string> FeatureSources { get; init; } = [];
}
