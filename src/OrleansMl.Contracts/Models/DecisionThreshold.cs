namespace OrleansMl.Contracts.Models;

/// <summary>The decision threshold of an output with two classes. It is part of the model's ONNX graph, so every caller gets the same label.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DecisionThreshold")]
public sealed record DecisionThreshold
{
    /// <summary>The positive class is predicted when its probability is above this value, 0 to 1.</summary>
    [Id(0)]
    public required float Value { get; init; }

    /// <summary>The label of the positive class; <c>true</c> for a binary output.</summary>
    [Id(1)]
    public required string PositiveClass { get; init; }

    /// <summary>The index of the positive class among the two classes, 0 or 1.</summary>
    [Id(2)]
    public required int PositiveIndex { get; init; }

    /// <summary>How the value was chosen, such as <c>tuned for the best F1 on 400 validation rows</c>.</summary>
    [Id(3)]
    public required string Reason { get; init; }

    /// <summary>The reason why the threshold misses the configured target or is unreliable; null if there is no problem.</summary>
    [Id(4)]
    public string? Warning { get; init; }
}
