using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>A stage of the prediction path between the model and the observers.</summary>
internal interface IOutputCorrection
{
    /// <summary>Returns the response to observe. Must not write to the given tensors, which the response cache may share.</summary>
    InferenceResponse Apply(in InferenceRoute route, InferenceResponse response);
}
