namespace OrleansMl.Client.Typed;

/// <summary>The kind of model to train.</summary>
public enum ModelKind
{
    /// <summary>Gradient-boosted trees, which are usually the most accurate on tables. They cannot learn online.</summary>
    Trees = 0,

    /// <summary>A linear or logistic regression.</summary>
    Linear = 1,

    /// <summary>A neural network.</summary>
    Network = 2,

    /// <summary>The best model or ensemble that a search finds within <see cref="TrainingOptions{TRow}.Budget"/> (AutoML).</summary>
    Auto = 3,
}
