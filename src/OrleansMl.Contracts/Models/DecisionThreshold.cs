namespace OrleansMl.Contracts.Models;

/// <summary>
/// The decision threshold of a model output with two classes. The threshold is part of the model's ONNX graph, so every caller gets the
/// same predicted label.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.DecisionThreshold")]
public sealed record DecisionThreshold
{
    /// <summary>The threshold, from 0 to 1. The model predicts the positive class if the probability of that class is above the threshold.</summary>
    [Id(0)]
    public required float Value { get; init; }

    /// <summary>The label of the positive class. For an output of type binary, the label is <c>true</c>.</summary>
    [Id(1)]
    public required string PositiveClass { get; init; }

    /// <summary>The index of the positive class among the two classes, 0 or 1.</summary>
    [Id(2)]
    public required int PositiveIndex { get; init; }

    /// <summary>A description of how the threshold was chosen, such as <c>tuned for the best F1 on 400 validation rows</c>.</summary>
    [Id(3)]
    public required string Reason { get; init; }

    /// <summary>A warning that explains why the threshold is unreliable or does not reach its configured target. Null if there is no problem.</summary>
    [Id(4)]
    public string? Warning { get; init; }
}
