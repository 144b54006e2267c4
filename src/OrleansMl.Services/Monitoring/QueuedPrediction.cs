using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Prediction;

namespace OrleansMl.Services.Monitoring;

/// <summary>A request whose predictions are not stored yet.</summary>
internal sealed record QueuedPrediction(
    PredictionId Id,
    ModelVersionId Version,
    string Reference,
    ServingPolicySnapshot Serving,
    ModelSnapshot Model,
    PredictionContext? Context,
    TensorCopy Outputs,
    int Rows,
    long Bytes
)
{
    public ServedRequest? Served { get; init; }
}
