namespace OrleansMl.Core.Training.Configuration.Features;

public enum LossKind
{
    /// <summary>Softmax cross-entropy (Category).</summary>
    CrossEntropy,

    /// <summary>Logistic loss (Binary).</summary>
    BinaryCrossEntropy,

    /// <summary>Squared error (Number).</summary>
    MeanSquared,

    /// <summary>Absolute error (Number).</summary>
    MeanAbsolute,

    /// <summary>Huber (Number).</summary>
    Huber,

    /// <summary>Quantile (pinball) loss (Number).</summary>
    Quantile,

    /// <summary>Contrasts two augmented views of an image with views of other images (Representation).</summary>
    Contrastive,

    /// <summary>Computed inside an imported graph, by its own nodes or those of a task.</summary>
    InGraph,

    /// <summary>The Poisson deviance, with a log link (Number).</summary>
    Poisson,

    /// <summary>The Tweedie deviance, with a log link (Number).</summary>
    Tweedie,

    /// <summary>LightGBM's LambdaRank (Ranking).</summary>
    LambdaRank,
}
