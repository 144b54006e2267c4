namespace OrleansMl.Core.Training.Forms;

/// <summary>The kinds of model that a <see cref="TrainingForm"/> offers.</summary>
public enum FormModelType
{
    /// <summary>Gradient-boosted trees.</summary>
    Trees,

    /// <summary>Linear or logistic regression.</summary>
    Linear,

    /// <summary>A neural network.</summary>
    Network,

    /// <summary>A search over all model families.</summary>
    AutoMl,
}
