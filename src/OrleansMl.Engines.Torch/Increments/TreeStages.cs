using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Grows the trees that an update adds to the offsets of its rows. Each result has the trees of every output.</summary>
internal sealed class TreeStages(TrainingPlan plan, ModelFitter trainer)
{
    /// <summary>The resolution of ages, in periods. With a finer one, the last few rows would decide every prediction.</summary>
    private const double AgeStep = 0.05;

    private static readonly InputPlan Age = new(
        "?age",
        "",
        new NumberTransform(0, 0, 1),
        [],
        Width: 1
    );

    private IReadOnlyList<int>? _stoppedAt;

    /// <summary>Grows trees for the stable model. Without validation rows, it repeats the rounds at which the last call stopped early.</summary>
    /// <param name="rounds">The most rounds.</param>
    /// <param name="rows">The rows, with the earlier trees' scores as offsets.</param>
    /// <param name="ages">
    /// The rows' ages in periods, or null. Trees that can split on them do not blame other inputs for what has changed. They keep only the
    /// branches of the newest rows, so predictions need no age.
    /// </param>
    /// <param name="validation">The rows for early stopping, or null.</param>
    public HeadTrees[] GrowStable(
        int rounds,
        SplitTable rows,
        double[]? ages,
        SplitTable? validation
    )
    {
        TargetEncoding.HideRareValues(plan.Model, rows);
        var inputs = plan.Model.Inputs;
        if (ages is not null)
        {
            inputs = [.. inputs, Age];
            rows = WithAges(rows, ages);
            validation = validation is null
                ? null
                : WithAges(validation, new double[validation.Rows]);
        }

        var settings = plan.Update!.StableTrees! with { NumIterations = rounds };
        if (TreeDefaults.MinEvidenceOf(settings) is > 0 and var evidence)
            settings = settings with { MinGainToSplit = evidence * FindDispersion(rows) };
        var stage = PlanOf(settings, inputs) with { RoundsByOutput = _stoppedAt };
        using var fitted = trainer.FitTrees(stage, rows, validation);
        _stoppedAt = validation is null ? null : fitted.Rounds;
        var age = plan.Model.Inputs.Sum(input => input.Width);
        return Array.ConvertAll(TreesOf(fitted), trees => ages is null ? trees : trees.Prune(age));
    }

    /// <summary>Grows a correction on weighted rows, whose offsets are the stable model's scores.</summary>
    public HeadTrees[] GrowCorrection(TreesConfig settings, SplitTable rows)
    {
        TargetEncoding.HideRareValues(plan.Model, rows);
        using var fitted = trainer.FitTrees(
            PlanOf(settings, plan.Model.Inputs),
            rows,
            validation: null
        );
        return TreesOf(fitted);
    }

    private static SplitTable WithAges(SplitTable rows, double[] ages)
    {
        var features = ((FeatureColumn.Dense)rows.Features[0]).Values;
        var widened = new RowStore<float>(rows.Rows, features.Width + 1, rows.Spill);
        for (var row = 0; row < rows.Rows; row++)
        {
            features[row].CopyTo(widened[row]);
            widened[row][^1] = (float)Math.Floor(ages[row] / AgeStep);
        }
        return rows with { Features = [new FeatureColumn.Dense(widened)] };
    }

    /// <summary>Returns the factor between a split's gain and its chi-square statistic; 0 for a loss that has none.</summary>
    private double FindDispersion(SplitTable rows) =>
        plan
            .Model.Heads.Select(
                (head, i) =>
                    head switch
                    {
                        { Type: not FeatureType.Number } => 1,
                        { Loss: LossKind.MeanSquared } => new TreeTarget(
                            head,
                            rows.Targets[i],
                            rows.Rows
                        )
                            .Values.Zip(rows.Targets[i].Offsets!, (value, score) =>
                                Math.Pow(value - score, 2)
                            )
                            .Average(),
                        _ => 0,
                    }
            )
            .Min();

    private TrainingPlan PlanOf(TreesConfig settings, IReadOnlyList<InputPlan> inputs) =>
        plan with
        {
            Model = TargetEncoding.AsNumbers(plan.Model with { Inputs = inputs, Trees = settings }),
        };

    private HeadTrees[] TreesOf(FittedTrees fitted) =>
        [.. plan.Model.Heads.Select(head => fitted.Trained.Trees[head.Name])];
}
