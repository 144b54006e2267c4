using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A model's scores on a slice of rows, compared with another model's scores on the same rows.</summary>
public sealed record SliceScore
{
    /// <summary>The name of the data slice, or <c>all</c> if the scores cover all rows.</summary>
    public required string Slice { get; init; }

    /// <summary>The name of the model output that was scored; null if the model has only one output.</summary>
    public string? Output { get; init; }

    /// <summary>The number of rows.</summary>
    public required long Rows { get; init; }

    /// <summary>
    /// The model's metrics on the slice. The Brier score (<c>brier</c>) is summed over the classes, so it ranges from 0 to 2. For a
    /// binary classifier, model reports show half this value. The metric <c>calibrationError</c> is computed
    /// from the probability of the predicted class.
    /// </summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The half-width of the 95% confidence interval of a named task's primary metric, by its name. Null if there is a reference model.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? Margins { get; init; }

    /// <summary>The class that precision, recall, F1 and PR AUC refer to. Set only if these metrics were computed for a binary classifier.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PositiveClass { get; init; }

    /// <summary>The metrics of the reference model, which is the model being compared against.</summary>
    public IReadOnlyDictionary<string, double> Against { get; init; } =
        new Dictionary<string, double>();

    /// <summary>
    /// The metrics of a baseline that always predicts the same value, such as the most frequent training class. Empty if the model version
    /// has no stored baseline.
    /// </summary>
    public IReadOnlyDictionary<string, double> Baseline
    {
        get => field ?? ReadOnlyDictionary<string, double>.Empty;
        init;
    }

    /// <summary>
    /// The reference model's mean loss minus this model's mean loss. A positive value means that this model is better. The loss is log
    /// loss for classification,
    /// squared error for regression and pinball loss for quantile regression. For a named task, it is the task's primary metric, or
    /// 1 minus that metric if higher is better. Null if there is no reference model to compare with.
    /// </summary>
    public double? Gain { get; init; }

    /// <summary>
    /// The loss that <see cref="Gain"/> refers to: <c>log loss</c>, <c>error rate</c>, <c>mean squared error</c>,
    /// <c>pinball loss</c>, or that of a named task, such as <c>1 − entity F1</c>. Null if there is no reference model.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Loss { get; init; }

    /// <summary>The key in <see cref="Metrics"/> of the metric that decides between the two models. Null if there is no reference model.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DecidingMetric { get; init; }

    /// <summary>The column of sample weights by which the losses, the accuracy and <see cref="Gain"/> are weighted; null for equal weights.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SampleWeight { get; init; }

    /// <summary>The half-width of the 95% confidence interval of <see cref="Gain"/>. A gain larger than this half-width is statistically significant.</summary>
    public double? Noise { get; init; }

    /// <summary>
    /// The two-sided p-value of <see cref="Gain"/>, not corrected for multiple comparisons. Null if the gain has no confidence interval
    /// (<see cref="Noise"/> is null).
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PValue { get; init; }

    /// <summary>
    /// Whether the model is significantly better than the reference model. True if the confidence interval of <see cref="Gain"/> lies
    /// above zero.
    /// </summary>
    public bool IsBetter => Gain > Noise;

    /// <summary>
    /// Whether the model is significantly worse than the reference model. True if the confidence interval of <see cref="Gain"/> lies
    /// below zero.
    /// </summary>
    public bool IsWorse => -Gain > Noise;
}
