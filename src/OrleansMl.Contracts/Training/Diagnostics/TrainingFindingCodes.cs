namespace OrleansMl.Contracts.Training.Diagnostics;

/// <summary>The values of <see cref="TrainingFinding.Code"/>.</summary>
public static class TrainingFindingCodes
{
    /// <summary>The weight updates are so large that they destroy what was learned.</summary>
    public const string LearningRateTooHigh = "learning_rate_too_high";

    /// <summary>The weight updates are too small for the model to converge within the run's number of steps.</summary>
    public const string LearningRateTooLow = "learning_rate_too_low";

    /// <summary>The gradients grew by orders of magnitude, or overflowed.</summary>
    public const string ExplodingGradients = "exploding_gradients";

    /// <summary>Early layers receive almost no gradient.</summary>
    public const string VanishingGradients = "vanishing_gradients";

    /// <summary>Most neurons of a layer output zero for every row.</summary>
    public const string DeadUnits = "dead_units";

    /// <summary>Most activations of a tanh or sigmoid layer are close to the function's upper or lower limit.</summary>
    public const string SaturatedUnits = "saturated_units";

    /// <summary>An input has the same value in every training row.</summary>
    public const string ConstantInput = "constant_input";

    /// <summary>An input has very large values when it enters the network.</summary>
    public const string UnscaledInput = "unscaled_input";

    /// <summary>The labels seem to be shifted: each row's inputs predict a neighboring row's label rather than the row's own label.</summary>
    public const string ShiftedLabels = "shifted_labels";

    /// <summary>The model fits its training rows but predicts held-out rows no better than guessing.</summary>
    public const string MemorizedNoise = "memorized_noise";

    /// <summary>The model fits its training rows so closely that it predicts held-out rows worse.</summary>
    public const string Overfitting = "overfitting";

    /// <summary>The model fails to learn a pattern that is present in its training rows.</summary>
    public const string Underfitting = "underfitting";

    /// <summary>The model fits its training rows no better than a constant prediction.</summary>
    public const string LossNotFalling = "loss_not_falling";
}
