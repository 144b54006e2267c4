using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Training;

/// <summary>An imported ONNX graph, or a version that was fine-tuned from one. The graph itself is trained, and it holds its own weights.</summary>
public sealed record ImportedGraphInput : StartInput
{
    /// <summary>The version's signature.</summary>
    public required ModelSignature Signature { get; init; }

    /// <summary>The safetensors file in which an earlier fine-tuning may have saved its optimizer's state; null for a version that was only imported.</summary>
    public string? OptimizerStatePath { get; init; }
}
