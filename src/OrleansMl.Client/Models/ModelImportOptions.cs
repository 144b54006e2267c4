namespace OrleansMl.Client.Models;

/// <summary>Metadata and additional files for an ONNX import.</summary>
public sealed record ModelImportOptions
{
    /// <summary>Labels by class index, for a model that classifies. Default: none.</summary>
    public IReadOnlyList<string> ClassLabels { get; init; } = [];

    /// <summary>
    /// A file with the class labels, as an alternative to the list: one per line, a JSON list, or a JSON map from class index to name.
    /// Default: none.
    /// </summary>
    public string? ClassLabelsPath { get; init; }

    /// <summary>External weight files of the ONNX model, as used by large models (<c>model.onnx.data</c>). Default: none.</summary>
    public IReadOnlyList<string> WeightPaths { get; init; } = [];

    /// <summary>
    /// Inputs that may have missing values (NaN in a tensor, null in JSON); <c>all</c> means every input that supports them. Default:
    /// those that the model declares, as tree models do.
    /// </summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>
    /// A JSON file with a sample request, in the protocol's format or with <c>instances</c>, used to test the model on import. Default:
    /// synthetic values.
    /// </summary>
    public string? SamplePath { get; init; }

    /// <summary><c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>. Default: classification when there are labels, else unknown.</summary>
    public string? Task { get; init; }

    /// <summary>A human-readable description of the file's origin. Default: its name.</summary>
    public string? Source { get; init; }

    /// <summary>The command ID: a retry with the same ID gets the original response. Default: a new ID, reused for all attempts.</summary>
    public string? CommandId { get; init; }
}
