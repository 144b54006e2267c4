using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Services.Comparisons;

/// <summary>The scores of one version. They and the columns have the same rows in the same order.</summary>
/// <param name="Evaluation">The metrics of all rows, and the name of the split that was scored.</param>
/// <param name="IsHeldOut">Whether the version was fitted on none of the rows.</param>
/// <param name="Notes">Sentences about the rows, followed by warnings.</param>
/// <param name="Schema">The dataset's scalar columns.</param>
/// <param name="Columns">Their cells.</param>
/// <param name="Permuted">The scores after shuffling each input.</param>
public sealed record VersionScores(
    UnitScores Scores,
    Evaluation Evaluation,
    bool IsHeldOut,
    IReadOnlyList<string> Notes,
    IReadOnlyList<DatasetColumn> Schema,
    IReadOnlyList<ColumnBatch> Columns,
    IReadOnlyDictionary<string, IReadOnlyList<ScoredRow>> Permuted
);
