using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Leakage;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>Finds faults in how a finished model of any type fits its rows.</summary>
/// <param name="plan">The training plan.</param>
/// <param name="history">The measurements of a network; without steps for other models.</param>
/// <param name="sample">Samples the training rows for the output with an index. It is called only for a model that scores poorly.</param>
public sealed class FitChecks(
    TrainingPlan plan,
    TrainingHistory history,
    Func<int, ProbeRows> sample
)
{
    /// <summary>The nearest-neighbor probe cannot clearly beat a higher score.</summary>
    private const double GoodScore = 0.85;

    private const double MinMemorizedSkill = 0.3;
    private const double MinUpdateRatio = 7e-4;
    private const int MaxOutputs = 4;

    /// <summary>Returns the findings, with causes before their symptoms.</summary>
    /// <param name="evaluations">The model's scores.</param>
    /// <param name="hasNetworkFault">Whether <see cref="NetworkChecks"/> already explains a poor fit.</param>
    public IReadOnlyList<TrainingFinding> Run(
        IReadOnlyList<Evaluation> evaluations,
        bool hasNetworkFault
    )
    {
        ArgumentNullException.ThrowIfNull(evaluations);
        List<TrainingFinding> findings = [];
        foreach (var (index, fit) in OutputFit.Of(plan.Model, evaluations).Take(MaxOutputs))
        {
            var rows = new Lazy<ProbeRows>(() => sample(index));
            if (FindShiftedLabels(fit, rows) is { } shifted)
            {
                findings.Add(shifted);
                continue;
            }

            var underfitting = FindUnderfitting(fit, rows);
            TrainingFinding?[] found =
            [
                hasNetworkFault ? null : underfitting,
                FindStalledLoss(fit, isExplained: hasNetworkFault || underfitting is not null),
                FindMemorizedNoise(fit) ?? FindOverfitting(fit, evaluations),
            ];
            findings.AddRange(found.OfType<TrainingFinding>());
        }

        var fitsPoorly = findings.Exists(finding =>
            finding.Code is TrainingFindingCodes.Underfitting or TrainingFindingCodes.LossNotFalling
        );
        if (!hasNetworkFault && FindLowLearningRate(fitsPoorly) is { } slow)
            findings.Insert(0, slow);
        return findings;
    }

    private static TrainingFinding? FindShiftedLabels(OutputFit fit, Lazy<ProbeRows> rows)
    {
        if (
            !(fit.Skill(fit.HeldOut ?? fit.Train) < 0.5)
            || LabelShiftProbe.Find(rows.Value) is not var (shift, significance, unshifted)
        )
            return null;

        var distance = Math.Abs(shift) == 1 ? "one row" : $"{Math.Abs(shift)} rows";
        return new TrainingFinding
        {
            Code = TrainingFindingCodes.ShiftedLabels,
            Message =
                $"The labels in '{fit.Head.Column}' seem to be shifted: each row's inputs match the label {distance} {(shift > 0 ? "below" : "above")} that row.",
            Figure =
                $"the association between inputs and labels has a z-score of {significance:0.#} with the shift and {unshifted:0.#} without it",
            Advice =
                "Check how the labels were joined to the inputs: a header line or a dropped row can cause such a shift. Then import the dataset again.",
        };
    }

    private TrainingFinding? FindUnderfitting(OutputFit fit, Lazy<ProbeRows> rows)
    {
        // Every tree closes only this fraction of the remaining gap, however good its splits are.
        if (plan is { Members: [], Continuation: null, Model.Trees: { } trees })
        {
            var reach = 1 - Math.Pow(1 - trees.LearningRate, trees.NumIterations);
            if (reach < 0.5 && fit.RelativeLoss(fit.Train) > 0.5)
                return Underfitting(
                    fit,
                    $"{trees.NumIterations:N0} trees at learning rate {trees.LearningRate:G3} can fit only about {100 * reach:0.#}% of the signal"
                );
        }

        var classes = fit.Head.Labels().Count;
        var metric = classes > 2 ? MetricNames.Accuracy : fit.SkillMetric;
        var score = fit.Score(fit.Train, metric);
        if (!(score < GoodScore) || (classes > 2 && fit.Head.ClassWeights.Count > 0))
            return null;
        if (NeighborProbe.Score(rows.Value) is not var (reference, count))
            return null;

        var noise = 1 / Math.Sqrt(count);
        var gap = reference - Math.Max(0, score);
        if (gap < (fit.IsNumber ? 0.15 + (2 * noise) : 0.08 + noise))
            return null;

        return Underfitting(
            fit,
            $"{metric} {score:0.###} on its own training rows, while a nearest-neighbor model reaches {reference:0.###}"
        );
    }

    private TrainingFinding Underfitting(OutputFit fit, string measurement)
    {
        var advice = plan.Family.Advice.Underfitting
            ?? (
                IsStillFalling()
                    ? "The loss was still falling: raise trainer.epochs, trainer.max_steps or the learning rate. If that does not help, use a larger model."
                    : "Add hidden layers or widen them, reduce dropout and regularization, train longer, or try model_type: trees."
            );

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.Underfitting,
            Message = $"The model underfits '{fit.Head.Column}'.",
            Figure = measurement,
            Advice = advice,
        };
    }

    private static TrainingFinding? FindStalledLoss(OutputFit fit, bool isExplained)
    {
        var skill = fit.Skill(fit.Train);
        var isStalled = fit.RelativeLoss(fit.Train) >= 0.995 && (!fit.IsNumber || skill < 0.005);
        if (!isStalled && !(skill < MinMemorizedSkill && fit.IsGuessing(fit.HeldOut ?? fit.Train)))
            return null;

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.LossNotFalling,
            Message =
                $"The loss did not fall: the model predicts '{fit.Head.Column}' hardly better than a constant.",
            Figure =
                $"{fit.LossMetric} {fit.Score(fit.Train, fit.LossMetric):G3} on the training rows, baseline {fit.Baseline(fit.Train, fit.LossMetric):G3}",
            Advice = isExplained
                ? "Fix the other findings first."
                : "The inputs may say nothing about the target, or the labels may be shuffled. To check whether the configuration is the cause, run 'oml train --sanity'.",
        };
    }

    private static TrainingFinding? FindMemorizedNoise(OutputFit fit)
    {
        if (fit.HeldOut is not { } heldOut || !fit.IsGuessing(heldOut))
            return null;
        if (
            !(
                fit.Skill(fit.Train) >= MinMemorizedSkill
                && fit.Skill(heldOut) < 0.4 * fit.Skill(fit.Train)
            )
            || fit.RelativeLoss(fit.Train) >= 0.995
        )
            return null;

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.MemorizedNoise,
            Message =
                $"The model memorized noise: it fits '{fit.Head.Column}' in training, but only guesses on other rows.",
            Figure = fit.Compare(fit.SkillMetric),
            Advice =
                "Check that each label is attached to the right row, and remove identifier-like inputs. If the data is split by time or group, the cause may also be a distribution shift between the splits.",
        };
    }

    private TrainingFinding? FindOverfitting(OutputFit fit, IReadOnlyList<Evaluation> evaluations)
    {
        if (fit.HeldOut is not { } heldOut)
            return null;

        var measurement = DescribeRisingValidationLoss(evaluations);
        if (
            fit.RelativeLoss(fit.Train) < 0.5
            && fit.RelativeLoss(heldOut) > 1.3 + (3 / Math.Sqrt(heldOut.Examples))
        )
            measurement ??= fit.Compare(fit.LossMetric);
        if (
            OverfittingCheck
                .Run(plan.Model, evaluations)
                .Any(warning => warning.Column == fit.Head.Column)
        )
            measurement ??= fit.Compare(fit.SkillMetric);
        if (measurement is null)
            return null;

        var remedy = plan.Family.Advice.Overfitting;
        return new TrainingFinding
        {
            Code = TrainingFindingCodes.Overfitting,
            Message =
                $"The model overfits '{fit.Head.Column}': it memorizes training rows, including any noise in their labels.",
            Figure = measurement,
            Advice = fit.IsNumber
                ? remedy
                : $"{remedy} To find wrong labels, run 'oml dataset screen'.",
        };
    }

    private string? DescribeRisingValidationLoss(IReadOnlyList<Evaluation> evaluations)
    {
        var losses = history.ValidationLosses;
        var validation = evaluations.FirstOrDefault(scores => scores.Split == "validation");

        // Early stopping restores the best weights, and the loss of several outputs does not say which one overfits.
        if (
            losses.Count < 4
            || validation is null
            || plan.Trainer.EarlyStopping is not null
            || plan.Model.Heads.Count > 1
        )
            return null;

        var best = losses.Min();
        var last = Math.Min(losses[^1], losses[^2]);
        var hasRisen =
            last > best * (1.25 + (2 / Math.Sqrt(validation.Examples)))
            && last - best > 0.05 * history.Steps[0].Loss;
        if (!hasRisen || history.Steps[^1].Loss > 0.7 * best)
            return null;

        return $"the validation loss rose from {best:G3} in epoch {losses.IndexOf(best) + 1} to {losses[^1]:G3} in epoch {losses.Count}, while the training loss fell to {history.Steps[^1].Loss:G3}";
    }

    private TrainingFinding? FindLowLearningRate(bool fitsPoorly)
    {
        // Fine-tuning takes small steps on purpose, and the layers of an imported graph are not sampled.
        if (
            history.Steps.All(step => step.Layers.Count == 0)
            || plan.Members.Count > 0
            || (plan.Continuation is not null && !fitsPoorly)
        )
            return null;

        // Small updates are fine for a model that has converged.
        var ratio = history
            .Steps.SelectMany(step => step.Layers)
            .Select(layer => layer.GetUpdateRatio())
            .DefaultIfEmpty()
            .Max();
        if (
            ratio >= MinUpdateRatio
            || (!fitsPoorly && history.Steps[^1].Loss < 0.2 * history.Steps[0].Loss)
        )
            return null;

        return new TrainingFinding
        {
            Code = TrainingFindingCodes.LearningRateTooLow,
            Message = "The learning rate is too low: the weights hardly move.",
            Figure =
                $"the largest update was {ratio:G2} of the weights, where 0.001 to 0.01 is typical",
            Advice =
                $"Raise trainer.optimizer.learning_rate (currently {plan.Trainer.Optimizer.LearningRate:G3}) by a factor of 10 to 100.",
        };
    }

    /// <summary>Returns whether the last quarter of the training still lowered the loss.</summary>
    private bool IsStillFalling()
    {
        var steps = history.Steps;
        var quarter = steps.Count / 4;
        if (quarter == 0)
            return steps.Count > 0;

        return steps.TakeLast(quarter).Average(step => step.Loss)
            < 0.97 * steps.SkipLast(quarter).TakeLast(quarter).Average(step => step.Loss);
    }
}
