namespace OrleansMl.Core.Training.Jobs;

/// <summary>Runs one analysis of a model report.</summary>
public sealed record AnalysisJob : WorkerJob, IProduces<AnalysisOutcome>
{
    /// <summary>The analysis.</summary>
    public required string Name { get; init; }

    /// <summary>The file with its request, as JSON.</summary>
    public required string RequestPath { get; init; }

    /// <summary>The configuration and dataset of the version's training, without shards: the request holds the rows.</summary>
    public required TrainingJob Training { get; init; }

    /// <summary>The model's ONNX file.</summary>
    public required string OnnxPath { get; init; }

    /// <summary>The model's weights, in safetensors format; null for an imported model.</summary>
    public string? WeightsPath { get; init; }
}
