namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The configuration of a loss. Its kind determines which members apply.</summary>
public abstract record LossConfig
{
    /// <summary>The loss function.</summary>
    public abstract LossKind Kind { get; init; }

    /// <summary>Category and Binary: the class weights.</summary>
    public virtual ClassWeights ClassWeights { get; init; } = new();

    /// <summary>Category: the fraction of the target spread over all classes, in [0, 1).</summary>
    public virtual double LabelSmoothing { get; init; }

    /// <summary>Huber: the threshold between squared and absolute error, in units of the scaled target.</summary>
    public virtual double HuberDelta { get; init; } = 1;

    /// <summary>Quantile: the target quantile, in (0, 1).</summary>
    public virtual double Share { get; init; } = 0.5;

    /// <summary>Contrastive: the positive divisor of similarities.</summary>
    public virtual double Temperature { get; init; } = 1;

    /// <summary>Tweedie: the variance power, between 1 and 2.</summary>
    public virtual double TweediePower { get; init; } = 1.5;

    /// <summary>The variance power of a loss with a log link; null for other losses.</summary>
    public double? VariancePower =>
        Kind switch
        {
            LossKind.Poisson => 1,
            LossKind.Tweedie => TweediePower,
            _ => null,
        };
}
