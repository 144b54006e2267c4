using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>How encoded inputs are combined, and the dense layers that follow.</summary>
public sealed record CombinerConfig : DenseConfig
{
    /// <summary>The combiner type.</summary>
    [Key(
        "How the encoded inputs are combined: by dense layers (concat), by a weighted sum (linear), or by kernel ridge regression (kernel).",
        Name = "type"
    )]
    public CombinerKind Kind { get; init; }

    /// <inheritdoc/>
    [Key("Widths of the dense layers applied to the concatenated features.", For = "concat")]
    public override IReadOnlyList<int> Hidden { get; init; } = [];

    /// <summary>The most training rows that a kernel model keeps.</summary>
    [Key(
        "Maximum number of training rows that a kernel model stores. The model predicts by comparing a new row with the stored rows. If the training data exceeds this limit, the model uses the Nyström approximation.",
        For = "kernel"
    )]
    [Range(1, 8_000)]
    public int Centers { get; init; } = 1_000;

    /// <summary>How far a training row's influence reaches.</summary>
    [Key(
        "The kernel's length scale, relative to the typical distance between rows. Larger values give smoother predictions.",
        For = "kernel"
    )]
    [Range(0.01, 100)]
    public double LengthScale { get; init; } = 1;

    /// <summary>How often the distance is refitted.</summary>
    [Key(
        "Number of rounds of metric learning. Metric learning gives informative features more weight when the kernel measures the distance between rows. With 0, all features count equally.",
        For = "kernel"
    )]
    [Range(0, 10)]
    public int MetricIterations { get; init; } = 2;
}
