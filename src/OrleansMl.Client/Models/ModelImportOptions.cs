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
    /// The names of the model's input columns, in the order used in training. With these names, the server can find the model's inputs by
    /// name in files, datasets and JSON rows. By default, the list is empty.
    /// </summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The path of an optional file with the column names, as an alternative to <see cref="Columns"/>. The file holds one name per line, or a JSON list.</summary>
    public string? ColumnsPath { get; init; }

    /// <summary>
    /// The name of the ground-truth column. This column is used when the model is evaluated or promoted. By default, the model has no
    /// ground-truth column.
    /// </summary>
    public string? Target { get; init; }

    /// <summary>
    /// The class that precision, recall, F1, PR AUC and fairness gaps refer to, if the model has two classes. By default, this is the class
    /// named true, yes, y, 1 or positive, or else the rarer class in the evaluated data.
    /// </summary>
    public string? PositiveClass { get; init; }

    /// <summary>
    /// The dataset on which the model was trained, as <c>name</c> or <c>name@version</c>. If you name a dataset, it becomes the reference data for drift detection and explanations.
    /// </summary>
    public string? Dataset { get; init; }

    /// <summary>
    /// The paths of the ONNX model's external weight files, such as <c>model.onnx.data</c>. Large models store their weights in such files.
    /// By default, the list is empty.
    /// </summary>
    public IReadOnlyList<string> WeightPaths { get; init; } = [];

    /// <summary>
    /// The path of a YAML file that describes the preprocessing of an image or text model. Its keys take precedence over the files of a
    /// model folder. With an ONNX file instead of a folder, list <c>tokenizer.json</c> or <c>vocab.txt</c> in <see cref="WeightPaths"/>.
    /// </summary>
    public string? PreprocessingPath { get; init; }

    /// <summary>The ONNX file to take from a folder or Hub repository. The default is <c>onnx/model.onnx</c>, <c>model.onnx</c> or the only ONNX file.</summary>
    public string? OnnxFile { get; init; }

    /// <summary>The address of the Hugging Face Hub or a mirror. The default is the environment variable <c>HF_ENDPOINT</c>, or else the public Hub.</summary>
    public string? HubEndpoint { get; init; }

    /// <summary>The access token for a private or gated model, which is sent only to the Hub. The default is the environment variable <c>HF_TOKEN</c> or <c>HUGGING_FACE_HUB_TOKEN</c>, or else the token that <c>hf auth login</c> saved.</summary>
    public string? HubToken { get; init; }

    /// <summary>
    /// The names of the inputs that may have missing values (NaN in a tensor, null in JSON). The name <c>all</c> selects every input that
    /// supports missing values. By default, the import detects which inputs can handle missing values, for example the inputs of a tree model.
    /// </summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>
    /// The path of a JSON file with a sample request, which the import uses to test the model. The sample is an Open Inference Protocol
    /// request or an object with <c>instances</c>. By default, the model is tested with synthetic values.
    /// </summary>
    public string? SamplePath { get; init; }

    /// <summary>
    /// The model's prediction task: <c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>. By default, a model with
    /// class labels is treated as a classifier. For other models, the task is inferred from the ONNX graph.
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
