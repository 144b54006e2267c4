using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>
/// Chooses the shape and the rounds of default trees by cross-validation on the training rows. Each shape is boosted on each fold until
/// it stops early. The folds' validation curves are added up, because one curve's minimum is mostly noise. The shape with the lowest
/// minimum wins, and a shape that is clearly behind skips the remaining folds. An output that gains no more than chance would gets no
/// rounds, and so predicts a constant.
/// </summary>
internal static class TreeSizing
{
    private const int Folds = 4;

    /// <summary>More held-out rows rarely change the choice.</summary>
    private const double EnoughRows = 1_500;

    /// <summary>Rows × features × classes of all folds together, beyond which a wide table gets fewer folds.</summary>
    private const double MaxValues = 3e6;

    /// <summary>The log-likelihood by which trees must beat a constant on the held-out rows.</summary>
    private const double MinEvidence = 2;

    /// <summary>The log-likelihood by which a shape must trail the best one to be dropped.</summary>
    private const double ClearEvidence = 10;

    /// <summary>Returns the plan with one shape and its rounds; the same plan if it has no shapes to compare, or too few rows.</summary>
    public static TrainingPlan Choose(TrainingPlan plan, SplitTable rows, ModelFitter trainer)
    {
        if (plan.TreeShapes.Count == 0 || rows.Rows < 2 * (Folds + 1))
            return plan with { TreeShapes = [] };

        var shapes = plan.TreeShapes.Select(shape => new ShapeCurves(plan.Model, shape)).ToList();
        List<int> trained = [];
        foreach (var (training, heldOut) in Divide(plan.Model, rows))
        {
            trained.Add(training.Rows);
            foreach (var shape in shapes)
            {
                var own = plan with { Model = plan.Model with { Trees = shape.Trees } };
                using var fitted = trainer.FitTrees(own, training, heldOut, TableCache.None);
                shape.Add(fitted.ValidationCurves, heldOut.Rows);
            }

            var lead = shapes.Max(shape => shape.Evidence);
            shapes.RemoveAll(shape => shape.Evidence < lead - ClearEvidence);
        }

        var best = shapes.MaxBy(shape => shape.Evidence)!;
        var rounds = plan.Model.Heads.Select(
            (_, head) => best.EvidenceOf(head) >= MinEvidence ? best.RoundsOf(head) : 0
        );
        return WithRounds(
            plan with
            {
                Model = plan.Model with { Trees = best.Trees },
                TreeShapes = [],
            },
            rounds,
            rows.Rows / trained.Average()
        );
    }

    /// <summary>Returns the plan of a fit on more rows than those that chose its rounds. More rows support more rounds.</summary>
    /// <param name="rounds">The rounds of each output.</param>
    /// <param name="rowsFactor">The fit's rows as a multiple of the earlier ones.</param>
    public static TrainingPlan WithRounds(
        TrainingPlan plan,
        IEnumerable<int> rounds,
        double rowsFactor
    )
    {
        int[] scaled = [.. rounds.Select(count => (int)Math.Round(count * Math.Sqrt(rowsFactor)))];
        var trees = TreeDefaults.WithRounds(plan.Model.Trees!, scaled.Max());
        return plan with { Model = plan.Model with { Trees = trees }, RoundsByOutput = scaled };
    }

    /// <summary>Describes the outcome of <see cref="Choose"/>.</summary>
    public static string Describe(TrainingPlan chosen) =>
        chosen is { RoundsByOutput: { } rounds } && rounds.Max() == 0
            ? "No trees predicted held-out rows clearly better than a constant, so the model predicts a constant."
            : $"The trees chose their size: {Plurals.Count(chosen.Model.Trees!.NumIterations, "round")} of {(chosen.Model.Trees.ExtraTrees ? "extremely randomized " : "")}trees with up to {chosen.Model.Trees.NumLeaves} leaves, at the learning rate {chosen.Model.Trees.LearningRate}.";

    private static IEnumerable<(SplitTable Training, SplitTable HeldOut)> Divide(
        ModelPlan model,
        SplitTable rows
    )
    {
        var values =
            (double)rows.Rows
            * ((FeatureColumn.Dense)rows.Features[0]).Values.Width
            * model.Heads.Sum(head => head.Classes.Count > 2 ? head.Classes.Count : 1);
        var count = (int)
            Math.Clamp(
                Math.Min(Math.Ceiling(EnoughRows * Folds / rows.Rows), MaxValues / values),
                1,
                Folds
            );
        if (FoldsByTime(model, rows) is { } byTime)
            return Enumerable
                .Range(0, Math.Min(count, Folds - 1))
                .Select(fold =>
                    (rows.Take(byTime.Training(fold)), rows.Take(byTime.HeldOut(fold)))
                );

        var folds = InnerFolds.Of(rows, model, Folds);
        return folds
            .Distinct()
            .OrderDescending()
            .Take(count)
            .Select(fold => (Take(other => other != fold), Take(other => other == fold)));

        SplitTable Take(Func<int, bool> includes) =>
            rows.Take([.. Enumerable.Range(0, rows.Rows).Where(row => includes(folds[row]))]);
    }

    /// <summary>Returns folds that train only on earlier rows; null without enough distinct times.</summary>
    private static FoldPlan? FoldsByTime(ModelPlan model, SplitTable rows)
    {
        if (rows.Times is null || rows.Spill is not null)
            return null;

        var config = new CrossValidationConfig
        {
            Folds = Folds,
            Time = "time",
            Group = rows.Groups is null ? null : "group",
        };
        try
        {
            return FoldPlan.Of(config, rows, model, seed: 0);
        }
        catch (InvalidInputException)
        {
            return null;
        }
    }
}
