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
    /// Whether a caller may leave values of this input out: null in JSON; in tensors NaN (FP32, FP64), <see cref="long.MinValue"/> (INT64) or an
    /// empty text (BYTES). No other datatype, and no output, allows it.
    /// </summary>
    [Id(3)]
    public bool AllowsMissing { get; init; }

    /// <summary>Of an input or output that was trained here: the data set's column, where it has another name.</summary>
    [Id(4)]
    public string? Column { get; init; }

    /// <summary>Of an input that was trained here: what its column held, by which texts, files and JSON are read for it; null: go by the datatype.</summary>
    [Id(5)]
    public Datasets.ColumnKind? Kind { get; init; }

    /// <summary>Of a category that was trained here: the values that training saw, most frequent first; empty where it isn't one, or has too many to list.</summary>
    [Id(6)]
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>
    /// Of an imported model: the names that its file gives to the dimensions of <see cref="Shape"/>, empty for those that have none. Dimensions of one
    /// name have one length in a call. Null: trained here, where every first dimension is the rows, or imported by a release that did not read them.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<string>? Dimensions { get; init; }

    /// <summary>Whether the model's file declares no shape at all: any number of dimensions may come. <see cref="Shape"/> is empty then, as that of a scalar is.</summary>
    [Id(8)]
    public bool AnyRank { get; init; }

    /// <summary>Whether the input has a default in the model and may be left out of a call.</summary>
    [Id(9)]
    public bool Optional { get; init; }

    /// <summary>Of an input that was trained on a feature: where its value comes from when a caller gives none, but the keys.</summary>
    [Id(10)]
    public Datasets.FeatureOrigin? Feature { get; init; }

    /// <summary>
    /// For an input whose column had no missing values in training: the value that replaces a missing one when a file or a dataset is scored,
    /// written as in a CSV file. Null: nothing is imputed.
    /// </summary>
    [Id(11)]
    public string? ImputedValue { get; init; }

    /// <summary>For an output of a multi-label model that was trained here: the tag that it predicts.</summary>
    [Id(12)]
    public string? Tag { get; init; }

    /// <summary>The decision threshold of an output with two classes; null: the more probable class is predicted.</summary>
    [Id(20)]
    public DecisionThreshold? Threshold { get; init; }
}
