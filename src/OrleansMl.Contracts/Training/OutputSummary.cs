using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// Describes the baseline and the predictions of one model output. The stored baseline can later be scored on other rows.
/// The distribution of the predictions is the reference for detecting output drift.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutputSummary")]
public sealed record OutputSummary
{
    /// <summary>The class labels; <c>false</c> and <c>true</c> for a binary output. Empty for a regression output.</summary>
    [Id(0)]
    public IReadOnlyList<string> Classes
    {
        get => field ?? [];
        init;
    }

    /// <summary>Training rows per class. The baseline predicts the most frequent class, with the class frequencies as probabilities.</summary>
    [Id(1)]
    public IReadOnlyList<long> TrainingCounts
    {
        get => field ?? [];
        init;
    }

    /// <summary>The class that precision, recall, F1 and PR AUC refer to. Null unless there are exactly two classes.</summary>
    [Id(2)]
    public string? PositiveClass { get; init; }

    /// <summary>The constant that a regression baseline predicts: the mean of the training targets, or their quantile for a quantile output. Null for classification.</summary>
    [Id(3)]
    public double? BaselineValue { get; init; }

    /// <summary>Evaluated rows per predicted class.</summary>
    [Id(4)]
    public IReadOnlyList<long> PredictedCounts
    {
        get => field ?? [];
        init;
    }

    /// <summary>Quantiles of a regression output's predictions.</summary>
    [Id(5)]
    public IReadOnlyList<QuantilePoint> PredictedQuantiles
    {
        get => field ?? [];
        init;
    }

    /// <summary>The mean of the predicted numbers. Null for classes.</summary>
    [Id(6)]
    public double? PredictedMean { get; init; }

    /// <summary>The quantile that a number output predicts, 0 to 1. Null if the output predicts the mean or a class.</summary>
    [Id(7)]
    public float? Quantile { get; init; }
}
