using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>
/// Compares a model with an application's rule on the same outcomes. If the model has costs, those of the decisions count, because the
/// application acts on them. Otherwise its loss does, and a classifier must not be clearly more often wrong.
/// </summary>
public sealed record RuleComparison
{
    private const int MinRows = 20;
    private const int MinRowsForLead = 50;

    // The test is repeated in every cycle.
    private const double StandardErrors = 3;
    private const double MoreErrors = 2;

    // The gap between the two margins keeps a model of about the rule's quality from being exchanged back and forth.
    private const double WinningRatio = 1.01;
    private const double LosingRatio = 1.03;

    /// <summary>The costs or losses. The model is the served side.</summary>
    public RaceTally Losses { get; init; } = new();

    /// <summary>The wrong classes.</summary>
    public RaceTally Errors { get; init; } = new();

    /// <param name="rows">Oldest first.</param>
    /// <param name="discount">The factor by which each row lowers the weight of all earlier ones.</param>
    public RuleComparison Add(
        RetrainedTask task,
        IReadOnlyList<(
            PredictedValue Model,
            PredictedValue Rule,
            GroundTruth Truth,
            double Weight
        )> rows,
        double discount
    )
    {
        var loss = new RaceLoss(task);
        return new()
        {
            Losses = Add(Losses, task.Costs is null ? loss.Of : CostOf),
            Errors = task.IsClassifier ? Add(Errors, ErrorOf) : Errors,
        };

        RaceTally Add(RaceTally tally, Func<PredictedValue, GroundTruth, double> score) =>
            tally.Add(
                rows.Select(row =>
                    (score(row.Model, row.Truth), score(row.Rule, row.Truth), row.Weight)
                ),
                discount
            );

        double CostOf(PredictedValue predicted, GroundTruth truth) =>
            ErrorOf(predicted, truth)
            * (
                predicted.Label == task.Classes[^1]
                    ? task.Costs!.Value.FalsePositive
                    : task.Costs!.Value.FalseNegative
            );
    }

    /// <summary>Checks whether the model is clearly better.</summary>
    public bool IsWon(RetrainedTask task) =>
        IsClear(task, Losses.Served, Losses.Rival, WinningRatio)
        && (
            task.Costs is not null
            || Errors.Served - Errors.Rival <= MoreErrors * Math.Sqrt(Errors.Squares)
        );

    /// <summary>Checks whether the rule is clearly better.</summary>
    public bool IsLost(RetrainedTask task) =>
        IsClear(task, Losses.Rival, Losses.Served, LosingRatio);

    /// <summary>Returns the defeat of a served model that is clearly worse, and was worse on the newest rows too; otherwise null.</summary>
    public Defeat? FindDefeat(RetrainedTask task)
    {
        if (Losses.IsStillBehind && IsLost(task) && FindLosses(task) is var (model, rule))
            return new(
                ReplacementKind.Rule,
                model,
                rule,
                Describe(task, "the served", "recent outcomes")!
            );

        // The application acts on the class, so better probabilities do not make up for more wrong ones.
        if (!MinimizesErrors(task) || !Errors.IsStillBehind || !Errors.IsCostlier())
            return null;

        var served = Errors.Served / Errors.Weight;
        var rival = Errors.Rival / Errors.Weight;
        return new(
            ReplacementKind.Rule,
            served,
            rival,
            Invariant(
                $"the served class is wrong for {100 * served:0.0}% of the recent outcomes, against {100 * rival:0.0}% for the rule"
            )
        );
    }

    /// <summary>Returns both sides' mean cost or metric; null if too few rows were scored.</summary>
    public (double Model, double Rule)? FindLosses(RetrainedTask task) =>
        Losses is { Rows: >= MinRows, Weight: > 0 }
            ? (Pool(task, Losses.Served), Pool(task, Losses.Rival))
            : null;

    /// <summary>Returns the fraction by which the model's cost or metric is below the rule's; null if that is unknown.</summary>
    public double? FindLead(RetrainedTask task) =>
        Losses.Rows >= MinRowsForLead && FindLosses(task) is (var model, > 0 and var rule)
            ? 1 - (model / rule)
            : null;

    /// <summary>States both sides' scores as a clause; null if too few rows were scored.</summary>
    /// <param name="whose">The word before the metric.</param>
    /// <param name="rows">What was scored.</param>
    public string? Describe(RetrainedTask task, string whose, string rows) =>
        FindLosses(task) is var (model, rule)
            ? Invariant(
                $"{whose} {NameOf(task)} on {rows} is {model:G3}, against {rule:G3} for the rule"
            )
            : null;

    /// <summary>Names what is compared.</summary>
    public static string NameOf(RetrainedTask task) =>
        task.Costs is null ? MetricCatalog.WordsOf(new RaceLoss(task).Metric.Name) : "cost";

    // A threshold or class weights accept more wrong classes on purpose.
    private static bool MinimizesErrors(RetrainedTask task) =>
        task.Config.Outputs[0]
            is { Threshold: null, Loss.ClassWeights.Weighting: ClassWeighting.None };

    private static double ErrorOf(PredictedValue predicted, GroundTruth truth) =>
        predicted.Label == predicted.MatchClass(truth.AsText() ?? "") ? 0 : 1;

    private double Pool(RetrainedTask task, double sum) =>
        task.Costs is null ? new RaceLoss(task).Pool(sum / Losses.Weight) : sum / Losses.Weight;

    // The variance is taken around zero, so one outlier shows nothing.
    private bool IsClear(RetrainedTask task, double better, double worse, double ratio) =>
        FindLosses(task) is not null
        && Pool(task, worse) > ratio * Pool(task, better)
        && worse - better > StandardErrors * Math.Sqrt(Losses.Squares)
        && (
            task is not { IsClassifier: true, Costs: null }
            || (worse - better) / Losses.Weight * Losses.RecentRows
                > RaceTally.MinLogLikelihoodRatio
        );
}
