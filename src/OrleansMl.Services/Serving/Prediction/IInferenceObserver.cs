using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>Observes completed requests for statistics, logging and comparisons. Must not fail them.</summary>
public interface IInferenceObserver
{
    /// <summary>
    /// Called on the hot path after each prediction. Must not block or throw. Tensor memory returns to a pool afterward, so copy any data to
    /// keep, or hold the request's and response's <see cref="TensorMemory"/> while reading.
    /// </summary>
    void OnPrediction(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response
    );

    /// <summary>Called for a request, or rows of a table, that got no prediction because they are invalid. Must not block or throw.</summary>
    void OnRejection(in InferenceRoute route, RejectionCount rejection) { }

    /// <summary>
    /// Delays a response until its prediction is stored if the model's policy demands that, and otherwise for a limited time if predictions
    /// arrive faster than they can be stored.
    /// </summary>
    /// <returns>False if the prediction should be stored by now, and is not.</returns>
    /// <exception cref="Contracts.UnavailableException">A prediction that must be durable could not be stored.</exception>
    ValueTask<bool> WaitForStorageAsync(in InferenceRoute route, InferenceRequest request) =>
        new(true);

    /// <summary>Stores a model's observed predictions for their ground truth.</summary>
    /// <exception cref="Contracts.UnavailableException">They could not be stored.</exception>
    Task FlushAsync(string model, CancellationToken cancellationToken) => Task.CompletedTask;
}
