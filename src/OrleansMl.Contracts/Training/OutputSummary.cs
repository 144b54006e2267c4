using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// Describes the baseline and the predictions of one model output. The baseline is stored so that it can later be scored on other rows.
/// Drift monitoring compares later predictions with the stored distribution of predictions.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutputSummary")]
public sealed record OutputSummary
{
    /// <summary>The output's class labels, which are <c>false</c> and <c>true</c> for a binary output. A regression output has no class labels.</summary>
    [Id(0)]
    public IReadOnlyList<string> Classes
    {
        get => field ?? [];
        init;
    }

    /// <summary>
    /// The number of training rows in each class. These counts define the baseline model, which always predicts the most frequent class.
    /// Its probabilities are the class frequencies.
    /// </summary>
    [Id(1)]
    public IReadOnlyList<long> TrainingCounts
    {
        get => field ?? [];
        init;
    }

    /// <summary>The class that precision, recall, F1 and PR AUC refer to. The positive class is null unless the output has exactly two classes.</summary>
    [Id(2)]
    public string? PositiveClass { get; init; }

    /// <summary>
    /// The constant that a regression baseline predicts, or null for classification. The baseline predicts the mean of the training
    /// targets. In quantile regression, it predicts the requested quantile instead.
    /// </summary>
    [Id(3)]
    public double? BaselineValue { get; init; }

    /// <summary>How often the model predicted each class on the evaluated rows.</summary>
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

    /// <summary>The mean of a regression output's predictions, or null for a classification output.</summary>
    [Id(6)]
    public double? PredictedMean { get; init; }

    /// <summary>
    /// The quantile that the output predicts in quantile regression, from 0 to 1. The quantile is null if the output predicts a mean or a
    /// class.
    /// </summary>
    [Id(7)]
    public float? Quantile { get; init; }

    /// <summary>For a vector target, the baseline's constant for each position in row-major order; otherwise null.</summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<double>? BaselineValues { get; init; }
}
