using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving;

/// <summary>Examples that were read by name.</summary>
/// <param name="Inputs">One tensor an input of the model.</param>
/// <param name="Explain">How their answers are to be explained; null: not at all.</param>
/// <param name="Unseen">Categories that training never saw, in the examples' order.</param>
internal sealed record ParsedInstances(
    IReadOnlyList<InferenceTensor> Inputs,
    ExplanationRequest? Explain,
    IReadOnlyList<CellNote> Unseen
);
