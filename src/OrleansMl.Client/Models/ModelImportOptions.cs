namespace OrleansMl.Client.Models;

/// <summary>Metadata and additional files for an ONNX import.</summary>
public sealed record ModelImportOptions
{
    /// <summary>A classifier's class labels, in the order of their class indices. By default, the import uses the labels stored in the ONNX graph, if there are any.</summary>
    public IReadOnlyList<string> ClassLabels { get; init; } = [];

    /// <summary>
    /// The path of an optional file with the class labels, as an alternative to <see cref="ClassLabels"/>. The file holds one label per
    /// line, a JSON list, or a JSON map from class index to name.
    /// </summary>
    public string? ClassLabelsPath { get; init; }

    /// <summary>
    /// The names of the model's input columns, in the order used in training. If the column names are set, the columns of files, datasets
    /// and JSON rows are matched to the model by name. By default, the list is empty.
    /// </summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The path of an optional file with the column names, as an alternative to <see cref="Columns"/>. The file holds one name per line, or a JSON list.</summary>
    public string? ColumnsPath { get; init; }

    /// <summary>The name of the ground-truth column, which evaluation and promotion use. By default, the model has no ground-truth column.</summary>
    public string? Target { get; init; }

    /// <summary>
    /// The dataset on which the model was trained, as <c>name</c> or <c>name@version</c>. The training dataset is optional, and serves as
    /// the reference data for drift detection and explanations.
    /// </summary>
    public string? Dataset { get; init; }

    /// <summary>The paths of the ONNX model's external weight files, such as <c>model.onnx.data</c>, which large models use. By default, the list is empty.</summary>
    public IReadOnlyList<string> WeightPaths { get; init; } = [];

    /// <summary>
    /// The names of the inputs that may have missing values (NaN in a tensor, null in JSON). The name <c>all</c> selects every input that
    /// supports missing values. By default, the import detects the inputs that handle missing values, such as those of tree models.
    /// </summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>
    /// The path of a JSON file with a sample request, which the import uses to test the model. The sample is an Open Inference Protocol
    /// request or an object with <c>instances</c>. By default, the model is tested with synthetic values.
    /// </summary>
    public string? SamplePath { get; init; }

    /// <summary>
    /// The model's prediction task: <c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>. By default, the task is
    /// classification if there are class labels, and is otherwise inferred from the ONNX graph.
    /// </summary>
    public string? Task { get; init; }

    /// <summary>A human-readable description of the file's origin. The default description is the file's name.</summary>
    public string? Source { get; init; }

    /// <summary>
    /// The import's idempotency key: a retry with the same ID gets the original response. By default, the client generates an ID and reuses
    /// it when it retries the request.
    /// </summary>
    public string? CommandId { get; init; }
}
