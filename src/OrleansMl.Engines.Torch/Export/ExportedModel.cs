using OrleansMl.Core.Graphs;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>A served model that is not written yet.</summary>
/// <param name="Scores">By head, the tensor with its logits or its scaled value; empty for an ensemble.</param>
internal sealed record ExportedModel(OnnxModel Model, IReadOnlyDictionary<string, string> Scores);
