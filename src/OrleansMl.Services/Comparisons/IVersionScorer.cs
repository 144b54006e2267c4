using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;

namespace OrleansMl.Services.Comparisons;

/// <summary>Scores the versions of a task that is not evaluated row by row, for comparisons, promotion rules and reports.</summary>
public interface IVersionScorer
{
    /// <summary>Returns whether a version has this scorer's task.</summary>
    bool Covers(ModelVersionSnapshot version);

    /// <summary>Checks a comparison, and returns the dataset version to score.</summary>
    /// <exception cref="Contracts.InvalidInputException">The versions, the dataset and the slices do not fit together.</exception>
    Task<DatasetManifest> ChooseRowsAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        EvaluateDocument document,
        CancellationToken cancellationToken
    );

    /// <summary>Evaluates a version, and optionally another, by slice.</summary>
    /// <param name="report">Receives the number of predictions so far.</param>
    Task<ModelComparison> CompareAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        EvaluateDocument document,
        Func<long, Task> report,
        CancellationToken cancellationToken
    );

    /// <summary>Scores a candidate and a champion on the same rows of each split that promotion rules name.</summary>
    Task<PairedEvaluations> RescoreAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        IEnumerable<string?> splits,
        CancellationToken cancellationToken
    );

    /// <summary>Scores one version for a report.</summary>
    /// <param name="split">The requested split; null for the default.</param>
    /// <exception cref="Contracts.InvalidInputException">The dataset lacks a column, or has nothing to score.</exception>
    Task<VersionScores> ScoreAsync(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split,
        CancellationToken cancellationToken
    );
}
