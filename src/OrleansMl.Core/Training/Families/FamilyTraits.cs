namespace OrleansMl.Core.Training.Families;

/// <summary>What the models of a <see cref="ModelFamily"/> need and can do.</summary>
public sealed record FamilyTraits
{
    /// <summary>How a message refers to one model, such as "a kernel model".</summary>
    public required string Description { get; init; }

    /// <summary>The unit of a run's progress, such as "boosting round".</summary>
    public string StepName { get; init; } = "step";

    /// <summary>Whether training needs LibTorch, and can therefore use a GPU.</summary>
    public bool NeedsTorch { get; init; }

    /// <summary>Whether training is mini-batch gradient descent, and so depends on a learning rate and on the scale of the inputs.</summary>
    public bool TakesGradientSteps { get; init; }

    /// <summary>Whether a solver finds the minimum of a penalized loss on all rows at once.</summary>
    public bool IsSolved { get; init; }

    /// <summary>Whether the model is a differentiable function with weight matrices.</summary>
    public bool HasGradients { get; init; }

    /// <summary>Whether one output is trained to the end before the next begins.</summary>
    public bool FitsOutputsInTurn { get; init; }

    /// <summary>Whether training reads texts without their zeros.</summary>
    public bool ReadsSparseRows { get; init; }

    /// <summary>Whether scaling an input leaves the fitted model's predictions unchanged.</summary>
    public bool IsScaleInvariant { get; init; }

    /// <summary>Whether a number with missing values gets an indicator feature by default.</summary>
    public bool AddsMissingIndicators { get; init; }

    /// <summary>Whether training can weight its rows.</summary>
    public bool SupportsRowWeights { get; init; }

    /// <summary>Whether training supports the Poisson and Tweedie losses.</summary>
    public bool SupportsLogLinks { get; init; }

    /// <summary>Whether an update adds a correction to a stable model, and so can learn rows whose labels are provisional.</summary>
    public bool HasCorrection { get; init; }

    /// <summary>Whether a run on a hold-out split fits its final model on the validation rows too, because they select nothing.</summary>
    public bool FitsValidationRows { get; init; }
}
