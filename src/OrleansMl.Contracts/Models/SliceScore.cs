using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A model's scores on a slice of rows, compared with another model's scores on the same rows.</summary>
public sealed record SliceScore
{
    /// <summary>The slice; <c>all</c> for all rows.</summary>
    public required string Slice { get; init; }

    /// <summary>The output, for a model with several outputs; otherwise null.</summary>
    public string? Output { get; init; }

    /// <summary>The number of rows.</summary>
    public required long Rows { get; init; }

    /// <summary>The model's metrics. <c>brier</c> is summed over classes (0 to 2), so for two classes it is twice a model report's. <c>calibrationError</c> uses the predicted class's probability.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The class that precision, recall, F1 and PR AUC refer to; null unless they were computed for two classes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PositiveClass { get; init; }

    /// <summary>The other model's metrics.</summary>
    public IReadOnlyDictionary<string, double> Against { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The metrics of a constant baseline prediction, such as the most frequent training class, on these rows; empty for a version that has no stored baseline.</summary>
    public IReadOnlyDictionary<string, double> Baseline
    {
        get => field ?? ReadOnlyDictionary<string, double>.Empty;
        init;
    }

    /// <summary>The reduction in mean loss per row relative to the other model: log loss for classes, squared error for numbers, pinball loss for a quantile. Null if there is no other model.</summary>
    public double? Gain { get; init; }

    /// <summary>The half-width of the 95% confidence interval of <see cref="Gain"/>. A gain larger than this half-width is statistically significant.</summary>
    public double? Noise { get; init; }

    /// <summary>The two-sided p-value of <see cref="Gain"/>, not corrected for multiple comparisons; null if there is no <see cref="Noise"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PValue { get; init; }

    /// <summary>Whether the model is significantly better: the gain's confidence interval lies above zero.</summary>
    public bool IsBetter => Gain > Noise;

    /// <summary>Whether the model is significantly worse: the gain's confidence interval lies below zero.</summary>
    public bool IsWorse => -Gain > Noise;
}
