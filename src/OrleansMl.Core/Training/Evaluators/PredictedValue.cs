using System.Text.Json.Serialization;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>A compact prediction for one row, stored until its outcome arrives.</summary>
public sealed record PredictedValue
{
    /// <summary>The number of top probabilities kept.</summary>
    public const int MaxClasses = 100;

    /// <summary>The predicted class, or null for regression.</summary>
    public string? Label { get; init; }

    /// <summary>The probability of <see cref="Label"/>; null: the model gave none.</summary>
    public double? Confidence { get; init; }

    /// <summary>Probabilities by class, at most <see cref="MaxClasses"/>; null: the model gave none.</summary>
    public IReadOnlyDictionary<string, double>? Probabilities { get; init; }

    /// <summary>The mean probability of the classes that are left out.</summary>
    public double Rest { get; init; }

    /// <summary>The sum of the squares of all probabilities.</summary>
    public double Squares { get; init; }

    /// <summary>The predicted number, or null for classification.</summary>
    public double? Number { get; init; }

    /// <summary>Whether the row was flagged as an anomaly. <see cref="Number"/> is its score.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Flag { get; init; }

    /// <summary>The lower end of a forecast's interval.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Lower { get; init; }

    /// <summary>The upper end of a forecast's interval.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Upper { get; init; }

    /// <summary>How many steps a forecast lies after its series' last observation.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Step { get; init; }

    /// <summary>The error by which MASE divides a forecast's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Scale { get; init; }

    /// <summary>The query or series of the row. The caller sets it, because the outputs do not name it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unit { get; init; }

    /// <summary>A text's entities as JSON, without their text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Spans { get; init; }

    /// <summary>The first items of a list of recommendations.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Items { get; init; }

    /// <summary>The time of the row, if it divides a <see cref="Unit"/> into queries. The caller sets it.</summary>
    [JsonIgnore]
    public double? Time { get; init; }

    /// <summary>The tags of a multi-label output, which only comparisons read.</summary>
    internal IReadOnlyList<string>? Tags { get; init; }

    /// <summary>The values of a vector output, which only comparisons read; otherwise empty.</summary>
    internal ReadOnlyMemory<double> Vector { get; init; }

    /// <summary>Returns the model's spelling of a true label, or the label itself if it matches no class.</summary>
    public string MatchClass(string label) => ClassSpelling.Match(this, label);
}
