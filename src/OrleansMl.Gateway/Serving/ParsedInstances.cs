using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving;

/// <summary>The parsed instances of a prediction request.</summary>
/// <param name="Inputs">One tensor per model input.</param>
/// <param name="Explain">The explanation settings, or null for no explanation.</param>
/// <param name="Unseen">Categories not seen in training, in instance order.</param>
internal sealed record ParsedInstances(
    IReadOnlyList<InferenceTensor> Inputs,
    ExplanationRequest? Explain,
    IReadOnlyList<CellNote> Unseen
);
