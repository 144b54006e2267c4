using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>What the leakage checks found in the rows, before the model's scores are known.</summary>
/// <param name="warnings">The warnings about the rows.</param>
/// <param name="hasWeakLabels">Whether labeling functions labeled some training rows.</param>
public sealed class LeakageFindings(
    ModelPlan model,
    IReadOnlyList<TrainingWarning> warnings,
    bool hasWeakLabels
)
{
    /// <summary>The training score of an update with fewer new rows says nothing about overfitting.</summary>
    private const int MinUpdateRows = 100;

    /// <summary>Whether the scores describe only an update's new rows.</summary>
    internal bool IsUpdate { get; init; }

    /// <summary>Returns all warnings, including those that the scores raise.</summary>
    public IReadOnlyList<TrainingWarning> With(IReadOnlyList<Evaluation> evaluations)
    {
        // A biased split causes the same gap as overfitting, and has another remedy.
        if (warnings.Any(warning => warning.Code == TrainingWarningCodes.BiasedSplit))
            return warnings;

        if (
            IsUpdate
            && evaluations.Any(scores => scores is { Split: "train", Examples: < MinUpdateRows })
        )
            return warnings;

        // A gap between the functions' labels in training and people's labels in the test shows poor functions, not overfitting.
        var comparable = evaluations
            .Where(evaluation => !hasWeakLabels || evaluation.Split != "test")
            .ToList();
        return [.. warnings, .. OverfittingCheck.Run(model, comparable)];
    }
}
