namespace OrleansMl.Core.Training.Configuration.Kinds;

public enum ModelType
{
    /// <summary>A neural network; a linear or logistic model if it has no hidden layers.</summary>
    Network,

    /// <summary>Gradient-boosted decision trees.</summary>
    Trees,

    /// <summary>Several models whose predictions are averaged.</summary>
    Ensemble,

    /// <summary>Trees or a linear model. The parser turns it into <see cref="TrainingConfig.ChoosesModelType"/>.</summary>
    Auto,
}
