using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Training;

/// <summary>The files of the base version that an attempt fine-tunes.</summary>
public sealed record StartInput
{
    /// <summary>The version's display name.</summary>
    public required string Version { get; init; }

    /// <summary>An ONNX file that holds the plan of its network.</summary>
    public required string OnnxPath { get; init; }

    /// <summary>Its weights, safetensors; empty for an imported version.</summary>
    public required string WeightsPath { get; init; }

    /// <summary>The version's training dataset; null if unknown.</summary>
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>If that dataset is split by time: the end of the rows that it was trained on.</summary>
    public SplitBoundary? TrainedUntil { get; init; }

    /// <summary>Whether the version was cross-validated, and therefore also trained on the validation rows.</summary>
    public bool IsCrossValidated { get; init; }

    /// <summary>Whether inferred input types and omitted tree settings are inherited from the version. False for runs that release 0.2.0 submitted or may resume.</summary>
    public bool KeepsInputTypes { get; init; }

    /// <summary>The version's signature if its ONNX graph itself is trained; null for a configured model.</summary>
    public Contracts.Models.ModelSignature? GraphSignature { get; init; }
}
