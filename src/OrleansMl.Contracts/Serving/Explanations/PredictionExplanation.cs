using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>A stored prediction, explained with the version and the inputs that it had.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PredictionExplanation")]
public sealed record PredictionExplanation
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The prediction's ID.</summary>
    [Id(1)]
    public required PredictionId Prediction { get; init; }

    /// <summary>The row of that request.</summary>
    [Id(2)]
    public int Row { get; init; }

    /// <summary>The version that made the prediction.</summary>
    [Id(3)]
    public required int Version { get; init; }

    /// <summary>When it was made.</summary>
    [Id(4)]
    public required DateTimeOffset At { get; init; }

    /// <summary>Whether the application's rule made it. It then has inputs, but no contributions.</summary>
    [Id(5)]
    public bool IsRule { get; init; }

    /// <summary>The predicted column; null if the version was deleted.</summary>
    [Id(6)]
    public string? Output { get; init; }

    /// <summary>The prediction as the version returned it.</summary>
    [Id(7)]
    public required ServedValue Served { get; init; }

    /// <summary>The prediction with the calibration or interval of that time, which the predictor of <c>AddModel</c> applies; null if there was none.</summary>
    [Id(8)]
    public ServedValue? Calibrated { get; init; }

    /// <summary>The inputs and features, the largest contribution first. If the version was deleted, these are all stored columns.</summary>
    [Id(9)]
    public IReadOnlyList<ExplainedInput> Inputs { get; init; } = [];

    /// <summary>The class that positive contributions favor; null for a number.</summary>
    [Id(10)]
    public string? ExplainedClass { get; init; }

    /// <summary>The version's number, or its probability of that class; null if there are no contributions. Exact Shapley values explain a raw score.</summary>
    [Id(11)]
    public double? ExplainedValue { get; init; }

    /// <summary>The explained value of a typical row. Shapley values add up to the difference between the two.</summary>
    [Id(12)]
    public double? Baseline { get; init; }

    /// <summary>What is missing from the explanation, and why.</summary>
    [Id(13)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
