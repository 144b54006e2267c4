using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Services.Serving.Tasks;

/// <summary>Adds to served predictions what their evaluator needs and their outputs do not show. Not thread-safe.</summary>
public interface IPredictionAnnotator
{
    /// <param name="values">The decoded rows of one request.</param>
    /// <param name="context">The context that this task attached to the request.</param>
    Task<IReadOnlyList<PredictedValue>> AddToAsync(
        IReadOnlyList<PredictedValue> values,
        PredictionContext context,
        ModelVersionId version,
        CancellationToken cancellationToken
    );
}
