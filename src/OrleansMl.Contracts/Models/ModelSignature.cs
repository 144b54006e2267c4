using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>The inputs and outputs of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelSignature")]
public sealed record ModelSignature
{
    /// <summary>The model's inputs, which take raw feature values.</summary>
    [Id(0)]
    public required IReadOnlyList<TensorSignature> Inputs { get; init; }

    /// <summary>The model's outputs.</summary>
    [Id(1)]
    public required IReadOnlyList<TensorSignature> Outputs { get; init; }

    /// <summary>A classifier's class labels, ordered by class index.</summary>
    [Id(2)]
    public IReadOnlyList<string> ClassLabels { get; init; } = [];

    /// <summary>The model's prediction task: <c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>.</summary>
    [Id(3)]
    public string Task { get; init; } = "unknown";

    /// <summary>
    /// The name of the output that contains an imported classifier's predicted class. Null if no output of the ONNX graph could be
    /// identified as the predicted class.
    /// </summary>
    [Id(4)]
    public string? LabelOutput { get; init; }

    /// <summary>
    /// The name of the output that contains an imported classifier's class probabilities. Null if the model has no probability output or no
    /// <see cref="LabelOutput"/>.
    /// </summary>
    [Id(5)]
    public string? ProbabilitiesOutput { get; init; }

    /// <summary>
    /// The model's own value for each class, as returned in <see cref="LabelOutput"/>. The values are ordered by class index. Set only if
    /// the classes were renamed when the model was imported.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<string>? ClassValues { get; init; }

    /// <summary>Whether the ONNX file has a fixed batch size of 1. If so, the server runs the model once for each row of a request.</summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RowByRow { get; init; }

    /// <summary>
    /// The class that precision, recall, F1 and PR AUC refer to, if it was named when a model with two classes was imported.
    /// </summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PositiveClass { get; init; }

    /// <summary>The output type of a version that was trained on its graph's own loss or on a named task, such as <c>loss</c> or <c>causal_lm</c>; otherwise null.</summary>
    [Id(21)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Objective { get; init; }

    /// <summary>How many steps after a series' last observation the version can forecast; null if it is not a forecast.</summary>
    [Id(22)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Horizon { get; init; }

    /// <summary>The length of a forecast's step, such as <c>1 day</c>. Null for other models, and if it was not recorded.</summary>
    [Id(23)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TimeStep { get; init; }

    /// <inheritdoc cref="DataRequirement.IgnoredColumns"/>
    [Id(24)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? IgnoredColumns { get; init; }

    /// <summary>
    /// The columns that continuous training stores with the inputs. A request may send each as a BYTES tensor of shape [N, 1] under the
    /// column's name. Set only in the signature that a served version describes to its callers.
    /// </summary>
    [Id(25)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? KeptColumns { get; init; }

    /// <summary>
    /// The column whose timestamp a request may send, so that its features are read as of that time. Set only in the signature that a served
    /// version describes to its callers.
    /// </summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FeatureTime { get; init; }

    /// <summary>Returns the class label that corresponds to a value of the output <see cref="LabelOutput"/>.</summary>
    public string LabelOf(string value)
    {
        for (var i = 0; i < ClassValues?.Count && i < ClassLabels.Count; i++)
        {
            if (ClassValues[i] == value)
                return ClassLabels[i];
        }
        return value;
    }
}
