namespace OrleansMl.Contracts.Models;

/// <summary>A named input or output of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TensorSignature")]
public sealed record TensorSignature
{
    /// <summary>Its name in the ONNX graph.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Open Inference Protocol name: BOOL, UINT8–64, INT8–64, FP16, FP32, FP64, BYTES.</summary>
    [Id(1)]
    public required string Datatype { get; init; }

    /// <summary>Dimensions; −1 is variable.</summary>
    [Id(2)]
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>
    /// Whether this input accepts missing values. In JSON, a missing value is null. In a tensor, it is NaN (FP32, FP64),
    /// <see cref="long.MinValue"/> (INT64) or an empty string (BYTES). Other datatypes and outputs never allow missing values.
    /// </summary>
    [Id(3)]
    public bool AllowsMissing { get; init; }

    /// <summary>The table column of this input or output, if its name differs.</summary>
    [Id(4)]
    public string? Column { get; init; }

    /// <summary>For a model trained in OrleansMl: the type of the input's column, which determines how values in strings, files and JSON are parsed. If null, the tensor's datatype determines the parsing.</summary>
    [Id(5)]
    public Datasets.ColumnKind? Kind { get; init; }

    /// <summary>For a categorical column of a model trained in OrleansMl: the values seen in training, most frequent first. Empty for other columns, or if there are too many to list.</summary>
    [Id(6)]
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>
    /// For an imported model: the names of the dimensions of <see cref="Shape"/>, empty for unnamed ones. Dimensions with the same name must have the same
    /// length in a request. Null for a model trained in OrleansMl, where the first dimension is always the batch dimension.
    /// Also null if the model was imported by an older release that did not read dimension names.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<string>? Dimensions { get; init; }

    /// <summary>Whether the model file declares no shape, so that any rank is allowed. <see cref="Shape"/> is empty both for a tensor of any rank and for a scalar.</summary>
    [Id(8)]
    public bool AnyRank { get; init; }

    /// <summary>Whether the input has a default in the model and may be omitted from a request.</summary>
    [Id(9)]
    public bool Optional { get; init; }

    /// <summary>The feature store feature that supplied this input in training. The server looks the feature up when a request contains only the entity keys.</summary>
    [Id(10)]
    public Datasets.FeatureOrigin? Feature { get; init; }

    /// <summary>
    /// The value that is imputed for a missing value when a file or a dataset is scored, formatted as in a CSV file. Only inputs that had
    /// no missing values in training have an imputed value. Null if nothing is imputed.
    /// </summary>
    [Id(11)]
    public string? ImputedValue { get; init; }

    /// <summary>For an output of a multi-label model that was trained here: the tag that it predicts.</summary>
    [Id(12)]
    public string? Tag { get; init; }

    /// <summary>The decision threshold of an output with two classes; null: the more probable class is predicted.</summary>
    [Id(20)]
    public DecisionThreshold? Threshold { get; init; }

    /// <summary>For an imported model's input of shape [N, k]: the k table columns that fill it, in order. Null if they were not given at import.</summary>
    [Id(30)]
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>The zero-based positions of the columns that must have a value, for an imported input of shape [N, k] that otherwise allows missing values. Null if every column may be missing.</summary>
    [Id(31)]
    public IReadOnlyList<int>? RequiredColumns { get; init; }
}
