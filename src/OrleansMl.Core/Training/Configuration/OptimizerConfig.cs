using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>The optimizer.</summary>
public sealed record OptimizerConfig
{
    private const string Stepping = "sgd adam adamw";
    private const string Adaptive = "adam adamw";

    /// <summary>The optimizer type.</summary>
    [Key(
        "The optimizer type. 'newton' fits linear and logistic models in double precision, and its result does not depend on the seed. The other types use gradient descent.",
        Name = "type"
    )]
    [Words("sgd", "adam", "adamw", "newton")]
    public OptimizerKind Kind { get; init; } = OptimizerKind.Adam;

    /// <summary>Peak rate, above 0.</summary>
    [Key("Peak learning rate.", For = Stepping, Unset = "0.001, higher for small datasets")]
    [Range(0, 10, Above = true)]
    public double LearningRate { get; init; } = 0.001;

    /// <summary>The non-negative weight decay.</summary>
    [Key(
        "Weight decay.",
        For = Stepping,
        Unset = "0; with adam, higher for small tables unless learning_rate is set"
    )]
    [Range(0, 10)]
    public double WeightDecay { get; init; }

    /// <summary>SGD momentum, in [0, 1).</summary>
    [Key("Momentum.", For = "sgd")]
    [Range(0, 1, Below = true)]
    public double Momentum { get; init; }

    /// <summary>Whether SGD uses Nesterov momentum.</summary>
    [Key("Whether to use Nesterov momentum. Requires 'momentum' to be above 0.", For = "sgd")]
    public bool Nesterov { get; init; }

    /// <summary>Adam's first-moment decay rate.</summary>
    [Key("Decay rate for the moving average of gradients.", For = Adaptive)]
    [Range(0, 1, Below = true)]
    public double Beta1 { get; init; } = 0.9;

    /// <summary>Adam's second-moment decay rate.</summary>
    [Key("Decay rate for the moving average of squared gradients.", For = Adaptive)]
    [Range(0, 1, Below = true)]
    public double Beta2 { get; init; } = 0.999;

    /// <summary>Adam's ε.</summary>
    [Key("Constant added to the denominator for numerical stability.", For = Adaptive)]
    [Range(0, 1, Above = true)]
    public double Epsilon { get; init; } = 1e-8;

    /// <summary>Whether to save the optimizer state with the version and restore it for fine-tuning.</summary>
    [Key(
        "Whether to save the optimizer state with the model version, and to restore it when fine-tuning with 'start_from'. Saving the state triples the size of the stored weights.",
        For = Stepping
    )]
    public bool Keep { get; init; }

    /// <summary>Newton only: the coefficient of ½‖w‖², added to the loss summed over all rows. Biases are not penalized.</summary>
    [Key(
        "L2 regularization strength, like alpha in ridge regression and 1/C in logistic regression.",
        For = "newton",
        Unset = "1; chosen by cross-validation if a text input has a vocabulary, and separately for each category with many rare values"
    )]
    [Range(0, 1e9, Above = true)]
    public double Penalty { get; init; } = 1;

    /// <summary>Whether the worker replaces <see cref="Penalty"/> with the one that cross-validation finds best.</summary>
    public bool TunesPenalty { get; init; }

    /// <summary>The penalties of the categorical inputs that have their own, by name; null if none has. The worker tunes them.</summary>
    public IReadOnlyDictionary<string, double>? CategoryPenalties { get; init; }
}
