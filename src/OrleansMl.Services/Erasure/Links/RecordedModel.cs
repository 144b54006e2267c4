using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>A model whose requests are stored, for continuous training or in a log.</summary>
/// <param name="KeyColumns">The column that identifies a case, if it has one.</param>
/// <param name="Inputs">The inputs of all its versions.</param>
internal sealed record RecordedModel(
    IReadOnlyList<string> KeyColumns,
    IReadOnlyList<TensorSignature> Inputs
);
