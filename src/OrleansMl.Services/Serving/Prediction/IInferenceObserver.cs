using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>Looks at answered calls: for statistics, logs, comparisons. Never delays or fails them.</summary>
public interface IInferenceObserver
{
    /// <summary>
    /// Called after each answer, on the hot path: returns at once, throws nothing, and copies what it keeps, because the tensors'
    /// memory goes back to a pool afterwards; or holds the <see cref="TensorMemory"/> of request and response for as long as it reads.
    /// </summary>
    void Answered(in InferenceRoute route, InferenceRequest request, InferenceResponse response);

    /// <summary>Called when rows of a table, which <see cref="Answered"/> has seen without an ID, get the route's prediction ID. The same rules apply.</summary>
    void Identified(in InferenceRoute route, InferenceResponse response) { }
}
