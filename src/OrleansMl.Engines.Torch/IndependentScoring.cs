using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Engines.Torch.Estimators;

namespace OrleansMl.Engines.Torch;

/// <summary>Adds <see cref="IndependentScores"/> to a finished training by cross-validating its plan. The model stays as it is.</summary>
/// <param name="plan">The plan as trained. Planning again with folds would give another model, which for example ignores a trend.</param>
/// <param name="train">Runs a nested training.</param>
internal sealed class IndependentScoring(
    AttemptContext context,
    TrainingPlan plan,
    Func<AttemptContext, TrainingPlan, TrainingOutcome> train
)
{
    public TrainingOutcome AddTo(TrainingOutcome outcome)
    {
        if (IndependentFolds.Plan(context.Job, outcome.Warnings) is not { } folds)
            return outcome;

        var scores =
            plan.CrossValidation is { } own && (own.Time, own.Group) == (folds.Time, folds.Group)
                ? outcome.Evaluations.First(each => each.Split == OutOfFoldPredictions.Split)
                : Score(folds, outcome)
                    ?? Score(folds with { Folds = folds.Tried!.Value }, outcome);

        // Programs read the test scores as the last evaluation.
        return outcome with
        {
            Evaluations =
            [
                .. outcome.Evaluations.SkipLast(1),
                scores is null
                    ? IndependentScores.Unknown
                    : scores with
                    {
                        Split = IndependentScores.Split,
                    },
                outcome.Evaluations[^1],
            ],
        };
    }

    /// <summary>Returns null if the rows do not fill the folds, or the model cannot be cross-validated.</summary>
    private Evaluation? Score(CrossValidationConfig folds, TrainingOutcome outcome)
    {
        // A trained start version may know the folds' rows, and one slot has only its part of them.
        if (plan.Workers is not null || context.Job.Start is WarmStartInput)
            return null;

        var job = context.Job with
        {
            ScratchDirectory = Path.Combine(context.Job.ScratchDirectory, IndependentScores.Split),
            ResumeFrom = null,
            Pauses = [],
            CrossValidationOnly = true,
            SkipsLeakageScan = true,
        };
        var observer = new QuietObserver(context.Observer, () => outcome.Progress!);
        try
        {
            return train(
                context with
                {
                    Job = job,
                    Observer = observer,
                    Diagnosis = null,
                },
                plan with
                {
                    CrossValidation = folds,
                    Refits = false,
                    SecondFit = SecondFit.None,
                    TreeShapes = [],
                    SizingTime = null,
                }
            ).Evaluations[0];
        }
        catch (InvalidInputException)
        {
            return null;
        }
    }
}
