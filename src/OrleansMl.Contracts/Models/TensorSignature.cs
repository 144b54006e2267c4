using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A named input or output of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TensorSignature")]
public sealed record TensorSignature
{
    /// <summary>The tensor's name in the ONNX graph.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The tensor's element type, as named in the Open Inference Protocol: BOOL, UINT8 to UINT64, INT8 to INT64, FP16, FP32, FP64 or BYTES.</summary>
    [Id(1)]
    public required string Datatype { get; init; }

    /// <summary>The size of each of the tensor's dimensions, where −1 means that the size is variable.</summary>
    [Id(2)]
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>
    /// Whether this input accepts missing values. In JSON, a missing value is written as null. In a tensor, a missing value is NaN (FP32,
    /// FP64), <see cref="long.MinValue"/> (INT64) or an empty string (BYTES). Other datatypes do not support missing values, and neither
    /// do outputs.
    /// </summary>
    [Id(3)]
    public bool AllowsMissing { get; init; }

    /// <summary>The table column that corresponds to this input or output. Set only if the column and the tensor have different names.</summary>
    [Id(4)]
    public string? Column { get; init; }

    /// <summary>
    /// The input's column type, if the model was trained in OrleansMl. The column type determines how the input's values are parsed from
    /// strings, files and JSON. If the column type is null, values are parsed according to the tensor's datatype.
    /// </summary>
    [Id(5)]
    public Datasets.ColumnKind? Kind { get; init; }

    /// <summary>
    /// The categories that this column had when the model was trained in OrleansMl, most frequent first. Empty if the model was imported,
    /// the column is not categorical, or there are too many categories to list.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>
    /// The names of the dimensions in <see cref="Shape"/>, for an imported model. An unnamed dimension has an empty string.
    /// Dimensions with the same name must have the same length in a request. Null for a model trained in OrleansMl, where the first
    /// dimension is always the batch dimension. Also null if the import recorded no names.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<string>? Dimensions { get; init; }

    /// <summary>
    /// Whether the model file declares no shape for this tensor, so that any rank is allowed. Such a tensor has an empty
    /// <see cref="Shape"/>, just like a scalar. Use this property to distinguish the two.
    /// </summary>
    [Id(8)]
    public bool AnyRank { get; init; }

    /// <summary>Whether the input has a default in the model and may be omitted from a request.</summary>
    [Id(9)]
    public bool Optional { get; init; }

    /// <summary>
    /// The feature from the feature store that supplied this input during training. If a prediction request contains only the entity keys,
    /// the server looks up the feature's value.
    /// </summary>
    [Id(10)]
    public Datasets.FeatureOrigin? Feature { get; init; }

    /// <summary>
    /// The value to fill in if this input is missing in a file or dataset that is being scored. The value is formatted as in a CSV file.
    /// Imputation applies only to inputs that were always present in the training data. Null if nothing is imputed.
    /// </summary>
    [Id(11)]
    public string? ImputedValue { get; init; }

    /// <summary>The tag that this output predicts, if the model is a multi-label classifier trained in OrleansMl.</summary>
    [Id(12)]
    public string? Tag { get; init; }

    /// <summary>The decision threshold of an output with two classes. If the threshold is null, the model predicts the more probable class.</summary>
    [Id(20)]
    public DecisionThreshold? Threshold { get; init; }

    /// <summary>
    /// The table columns that make up this input, in order. Used for imported models that take k features as one tensor of shape [N, k].
    /// Null if no columns were named when
    /// the model was imported.
    /// </summary>
    [Id(30)]
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>
    /// The columns that must have a value, as zero-based positions in this input. Used for imported models that take several columns as
    /// one tensor, if only some of the columns may be missing. Null if every column may be missing.
    /// </summary>
    [Id(31)]
    public IReadOnlyList<int>? RequiredColumns { get; init; }

    /// <summary>
    /// Whether this output only accompanies the model's predictions, as the logits of a fine-tuned graph do. Auxiliary outputs follow the
    /// predictions, and are never read as a class or a predicted value.
    /// </summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Auxiliary { get; init; }

    /// <summary>
    /// Whether the server decodes or tokenizes this input before it runs the ONNX graph. Such an input is a BYTES tensor of shape [N, 1],
    /// and <see cref="Kind"/> says whether it holds image files or texts.
    /// </summary>
    [Id(41)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Preprocessed { get; init; }

    /// <summary>
    /// Whether the server normalizes this input's strings before it runs the ONNX graph: it removes surrounding white space, replaces
    /// non-breaking spaces and converts them to Unicode NFC.
    /// </summary>
    [Id(42)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Normalized { get; init; }

    /// <summary>Whether this input of a forecast is a further part of the time in its first input, as a month is after a year.</summary>
    [Id(46)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ContinuesTime { get; init; }

    /// <summary>The values beyond which a prediction gets a note. Set only in the signature that a served version describes to its callers.</summary>
    [Id(47)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PlausibleRange? Plausible { get; init; }

    /// <summary>Whether a federated job added the input, and trained the version also for the callers that omit it.</summary>
    [Id(48)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAdded { get; init; }
}
