using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving;

/// <summary>A parsed inference request body.</summary>
/// <param name="Request">The request passed to the model.</param>
/// <param name="Outputs">The requested outputs and their formats; empty means all.</param>
/// <param name="Missing">The first null of each input that has one. The tensors hold missing-value sentinels in place of nulls.</param>
/// <param name="IsOutputBinary">Whether outputs are binary by default.</param>
internal sealed record ParsedInferenceRequest(
    InferenceRequest Request,
    IReadOnlyList<RequestedOutput> Outputs,
    IReadOnlyList<MissingElement> Missing,
    bool IsOutputBinary = false
);
