using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>The inputs and outputs of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelSignature")]
public sealed record ModelSignature
{
    /// <summary>The inputs, as raw features.</summary>
    [Id(0)]
    public required IReadOnlyList<TensorSignature> Inputs { get; init; }

    /// <summary>Outputs.</summary>
    [Id(1)]
    public required IReadOnlyList<TensorSignature> Outputs { get; init; }

    /// <summary>The labels by class index, for a classifier.</summary>
    [Id(2)]
    public IReadOnlyList<string> ClassLabels { get; init; } = [];

    /// <summary><c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>.</summary>
    [Id(3)]
    public string Task { get; init; } = "unknown";

    /// <summary>For an imported classifier: the output that holds the predicted class. Null if the graph does not show one.</summary>
    [Id(4)]
    public string? LabelOutput { get; init; }

    /// <summary>For an imported classifier with a <see cref="LabelOutput"/>: the output that holds one probability per class. Null if it has none.</summary>
    [Id(5)]
    public string? ProbabilitiesOutput { get; init; }

    /// <summary>The original class values that <see cref="LabelOutput"/> returns, by class index. Null unless the classes were renamed at import.</summary>
    [Id(6)]
    public IReadOnlyList<string>? ClassValues { get; init; }

    /// <summary>Whether the ONNX file has a fixed batch size of 1, so that the server runs it once for each row of a request.</summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RowByRow { get; init; }

    /// <summary>Returns the class label for a value of <see cref="LabelOutput"/>.</summary>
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
