using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The loss of a numeric output.</summary>
public sealed record NumberLoss : LossConfig
{
    /// <inheritdoc/>
    [Key(
        "The loss function. 'poisson' suits counts, and 'tweedie' amounts with many zeros; both predict positive numbers.",
        Name = "type"
    )]
    [Words("mean_squared", "mean_absolute", "huber", "quantile", "poisson", "tweedie")]
    public override LossKind Kind { get; init; } = LossKind.MeanSquared;

    /// <inheritdoc/>
    [Key(
        "The Huber loss is quadratic for errors below this value and linear above it. Errors are measured after the target is scaled.",
        Name = "delta",
        For = "huber"
    )]
    [Range(0, 1_000_000, Above = true)]
    public override double HuberDelta { get; init; } = 1;

    /// <inheritdoc/>
    [Key(
        "The quantile to predict: with 0.9, nine of ten true values lie below the prediction.",
        Name = "quantile",
        For = "quantile"
    )]
    [Range(0.001, 0.999)]
    public override double Share { get; init; } = 0.5;

    /// <inheritdoc/>
    [Key(
        "The variance grows with this power of the mean. Near 1, the loss resembles Poisson; near 2, gamma.",
        Name = "variance_power",
        For = "tweedie"
    )]
    [Range(1.01, 1.99)]
    public override double TweediePower { get; init; } = 1.5;
}
