namespace OrleansMl.Core.Training;

/// <summary>An analysis of a trained model that a worker runs instead of a training.</summary>
public sealed record AnalysisInput
{
    /// <summary>The analysis.</summary>
    public required string Name { get; init; }

    /// <summary>The file with its request, as JSON.</summary>
    public required string RequestPath { get; init; }

    /// <summary>The file to write its result to, as JSON.</summary>
    public required string ResultPath { get; init; }

    /// <summary>The model's ONNX file.</summary>
    public required string OnnxPath { get; init; }

    /// <summary>The model's weights, in safetensors format; null for an imported model.</summary>
    public string? WeightsPath { get; init; }
}
