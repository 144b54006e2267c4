using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How the decision threshold of an output with two classes is chosen. Exactly one way is given.</summary>
public sealed record ThresholdConfig
{
    /// <summary>A fixed threshold.</summary>
    [Key(
        "A fixed threshold: the positive class is predicted above this probability.",
        Unset = "tuned"
    )]
    [Range(0, 1, Above = true, Below = true)]
    public double? Value { get; init; }

    /// <summary>The metric to maximize.</summary>
    [Key("Tune the threshold to maximize this metric.", Unset = "none")]
    [Words("f1")]
    public string? Maximize { get; init; }

    /// <summary>The recall target.</summary>
    [Key(
        "The minimum recall. Of the thresholds that reach it, the one with the highest precision is chosen.",
        Unset = "none"
    )]
    [Range(0, 1, Above = true)]
    public double? Recall { get; init; }

    /// <summary>The precision target.</summary>
    [Key(
        "The minimum precision. Of the thresholds that reach it, the one with the highest recall is chosen.",
        Unset = "none"
    )]
    [Range(0, 1, Above = true)]
    public double? Precision { get; init; }

    /// <summary>The cost of a false positive.</summary>
    [Key(
        "The cost of one false positive. The threshold is tuned for the lowest expected cost.",
        Unset = "1 if false_negative_cost is set"
    )]
    [Range(0, 1e12, Above = true)]
    public double? FalsePositiveCost { get; init; }

    /// <summary>The cost of a false negative.</summary>
    [Key(
        "The cost of one false negative. The threshold is tuned for the lowest expected cost.",
        Unset = "1 if false_positive_cost is set"
    )]
    [Range(0, 1e12, Above = true)]
    public double? FalseNegativeCost { get; init; }
}
