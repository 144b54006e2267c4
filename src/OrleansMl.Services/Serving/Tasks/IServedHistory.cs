using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving.Tasks;

/// <summary>The rows of a dataset that a task's versions read while they serve. Deletion, change effects and imports depend on them.</summary>
public interface IServedHistory
{
    /// <summary>Returns the dataset version that a model version reads; null if it has another task or no history.</summary>
    Task<DatasetVersionId?> FindSourceAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    );

    /// <summary>Describes what a version does if a candidate is the latest version of its dataset.</summary>
    Task<HistoryEffect> PreviewAsync(
        ModelVersionId version,
        HistoryCandidate candidate,
        CancellationToken cancellationToken
    );

    /// <summary>Checks that a version from another cluster can read its history from a dataset.</summary>
    /// <param name="path">The version's ONNX file.</param>
    /// <exception cref="Contracts.InvalidInputException">The dataset does not fit the version.</exception>
    Task RequireReadableAsync(
        ModelVersionId version,
        string path,
        DatasetVersionId dataset,
        CancellationToken cancellationToken
    );
}
