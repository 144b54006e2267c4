namespace OrleansMl.Client.Models;

/// <summary>Metadata and additional files for an ONNX import.</summary>
public sealed record ModelImportOptions
{
    /// <summary>Labels by class index, for a model that classifies. Default: those in the graph, if any.</summary>
    public IReadOnlyList<string> ClassLabels { get; init; } = [];

    /// <summary>
    /// A file with the class labels, as an alternative to the list: one per line, a JSON list, or a JSON map from class index to name.
    /// Default: none.
    /// </summary>
    public string? ClassLabelsPath { get; init; }

    /// <summary>The table columns that the model reads, in training order. Files, datasets and JSON rows are then matched by name. Default: none.</summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>A file with the <see cref="Columns"/>, as an alternative to the list: one per line, or a JSON list. Default: none.</summary>
    public string? ColumnsPath { get; init; }

    /// <summary>The table column with the true values, used by evaluation and promotion. Default: none.</summary>
    public string? Target { get; init; }

    /// <summary>The training data, as <c>name</c> or <c>name@version</c>: the reference for drift and explanations. Default: none.</summary>
    public string? Dataset { get; init; }

    /// <summary>External weight files of the ONNX model, as used by large models (<c>model.onnx.data</c>). Default: none.</summary>
    public IReadOnlyList<string> WeightPaths { get; init; } = [];

    /// <summary>
    /// Inputs that may have missing values (NaN in a tensor, null in JSON); <c>all</c> means every input that supports them. By default, the import
    /// detects the inputs that handle missing values, such as those of tree models.
    /// </summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>
    /// A JSON file with a sample request, in the protocol's format or with <c>instances</c>, used to test the model on import. Default:
    /// synthetic values.
    /// </summary>
    public string? SamplePath { get; init; }

    /// <summary><c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>. Default: classification when there are labels, else what the graph shows.</summary>
    public string? Task { get; init; }

    /// <summary>A human-readable description of the file's origin. Default: its name.</summary>
    public string? Source { get; init; }

    /// <summary>The command ID: a retry with the same ID gets the original response. Default: a new ID, reused for all attempts.</summary>
    public string? CommandId { get; init; }
}
