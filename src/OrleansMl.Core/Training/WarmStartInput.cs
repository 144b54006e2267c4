namespace OrleansMl.Core.Training;

/// <summary>A configured model whose weights initialize a new one. Its ONNX file holds the plan of its network.</summary>
public sealed record WarmStartInput : StartInput
{
    /// <summary>Its weights, safetensors.</summary>
    public required string WeightsPath { get; init; }

    /// <summary>The file with the statistics that its update carried; null if it has none.</summary>
    public string? CarriedPath { get; init; }
}
