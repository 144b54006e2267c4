using OrleansMl.Core.Reports.Gradients;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Asks a worker for a network's integrated gradients, saliency and activations.</summary>
public sealed record GradientRequest
{
    /// <summary>The name of the worker's analysis.</summary>
    public const string Analysis = "gradients";

    /// <summary>The rows whose activations are ranked. The first ones are explained.</summary>
    public required ReportRows Rows { get; init; }

    /// <summary>The rows whose mean is the baseline of all inputs but images.</summary>
    public required ReportRows Background { get; init; }

    /// <summary>The name of the output.</summary>
    public required string Output { get; init; }

    /// <summary>For each explained row, the class to explain; 0 for a regression.</summary>
    public required IReadOnlyList<int> Classes { get; init; }

    /// <summary>The number of points on the path from the baseline.</summary>
    public required int Steps { get; init; }

    /// <summary>The number of explained rows that also get a value per pixel and per token.</summary>
    public required int Images { get; init; }

    /// <summary>The layer whose activations are wanted; null: none.</summary>
    public string? Layer { get; init; }

    /// <summary>The ONNX graph to differentiate; null for a configured network.</summary>
    public AnalyzedGraph? Graph { get; init; }
}
