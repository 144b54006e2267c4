using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Training;

/// <summary>The model version that a job starts from.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(WarmStartInput), "warmStart")]
[JsonDerivedType(typeof(ImportedGraphInput), "graph")]
public abstract record StartInput
{
    /// <summary>The version's display name.</summary>
    public required string Version { get; init; }

    /// <summary>Its ONNX file.</summary>
    public required string OnnxPath { get; init; }

    /// <summary>The version's training dataset; null if unknown.</summary>
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>If that dataset is split by time: the end of the rows that it was trained on.</summary>
    public SplitBoundary? TrainedUntil { get; init; }

    /// <summary>The rows that it has seen; null if they are unknown.</summary>
    public SeenRows? Seen { get; init; }

    /// <summary>Whether the version was also trained on the validation rows, as after a cross-validation or a refit.</summary>
    public bool IsCrossValidated { get; init; }
}
