using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Prediction;

/// <summary>Provides the features of model versions that were trained with feature views, by their <see cref="DataRequirement"/>.</summary>
public interface IInputFeatures
{
    /// <summary>Returns what callers may send: the inputs, the keys of the views, and the optional time column.</summary>
    /// <param name="withTime">Whether the time column is included.</param>
    ValueTask<ModelSignature> OfCallersAsync(
        ModelVersionId version,
        bool withTime,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the path from a table's rows to the version's inputs. The caller disposes of it.</summary>
    /// <exception cref="Contracts.InvalidInputException">The table lacks a column, or a column has the wrong type.</exception>
    Task<RowInputs> OfRowsAsync(
        ModelVersionId version,
        RowSource rows,
        CancellationToken cancellationToken
    );

    /// <summary>Adds the features that a request leaves out; values that the caller sent stay.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isJoined">Whether the rows come from <see cref="OfRowsAsync"/>, so that their missing values must stay missing.</param>
    /// <returns>The request with every input, the snapshot that features were read from, how they were joined, and the cells that were imputed; each null if there is none.</returns>
    /// <exception cref="Contracts.InvalidInputException">A key is missing.</exception>
    /// <exception cref="Contracts.UnavailableException">A view cannot be read now.</exception>
    ValueTask<(
        InferenceRequest Request,
        long? Snapshot,
        FeatureJoinSummary? Summary,
        IReadOnlyList<CellNote>? Imputed
    )> CompleteAsync(
        ModelVersionId version,
        InferenceRequest request,
        bool isJoined,
        CancellationToken cancellationToken
    );
}
