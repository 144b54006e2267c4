namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The prediction for one row of a key.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.KeyPrediction")]
public sealed record KeyPrediction
{
    /// <summary>The predicted number, the probability of the positive class, or a detector's expected value.</summary>
    [Id(0)]
    public required double Value { get; init; }

    /// <summary>The number of events that the key has learned from.</summary>
    [Id(1)]
    public long Events { get; init; }

    /// <summary>The shared model's version; null for a detector.</summary>
    [Id(2)]
    public int? Version { get; init; }

    /// <summary>The shared model's value without the key's correction; null for a detector.</summary>
    [Id(3)]
    public double? Shared { get; init; }

    /// <summary>The predicted class, at the shared model's threshold; null unless the model is a classifier.</summary>
    [Id(4)]
    public string? Label { get; init; }

    /// <summary>A detector's range and its evaluation of the row; null for a model.</summary>
    [Id(5)]
    public AnomalyScore? Anomaly { get; init; }

    /// <summary>If an explanation was requested, the parts that add up to <see cref="Value"/>, to a classifier's log-odds, or under the log link to its logarithm.</summary>
    [Id(6)]
    public IReadOnlyDictionary<string, double>? Contributions { get; init; }

    /// <summary>Reasons to doubt the prediction; null if there are none.</summary>
    [Id(7)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The <see cref="Traffic.OutcomeReport.Prediction"/> of this row's outcome; null unless the shared model's traffic policy applies.</summary>
    [Id(8)]
    public Traffic.PredictionId? PredictionId { get; init; }

    /// <summary>The <see cref="Traffic.OutcomeReport.Row"/> of this row's outcome; null without an ID.</summary>
    [Id(9)]
    public int? PredictionRow { get; init; }
}
