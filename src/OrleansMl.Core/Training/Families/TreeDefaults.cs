using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Increments;

namespace OrleansMl.Core.Training.Families;

/// <summary>
/// Proposes the shapes of trees whose configuration leaves their size open. No one shape suits all small tables, so training compares
/// three. On a large table a comparison costs more than it gains, so one shape stops early on the validation rows.
/// <c>scripts/bench defaults</c> measures both.
/// </summary>
public static class TreeDefaults
{
    private const int LargeRows = 20_000;
    private const int SmallStepRows = 1_500;
    private const int RowsPerRandomLeaf = 200;
    private const int MinValidationRows = 500;
    private const int Patience = 30;
    private const int MaxRounds = 1_000;

    /// <summary>Rows × rounds of a large table, which gets fewer and larger steps as it grows.</summary>
    private const double RowRounds = 12e6;
    private const int MinLargeRounds = 150;

    /// <summary>Rounds × learning rate of a large table.</summary>
    private const double Reach = 16;

    /// <summary>With fewer rows, a tree cannot spare any.</summary>
    private const int MinBaggedRows = 50;

    private const double MinLeafFraction = 0.02;
    private const int MinLaterLeaves = 6;
    private const int RowsPerLaterLeaf = 1_000;
    private const double MaxEvidence = 6;

    private static readonly TreesConfig LightGbm = new();

    /// <summary>Returns whether a run chooses the size of its trees. Any setting of them but a constraint selects LightGBM's defaults.</summary>
    public static bool AppliesTo(TrainingConfig config) =>
        config is { ModelType: ModelType.Trees, StartFrom: null, Task: null, IsMember: false }
        && config.HasCurrentDefaults
        && !HasSettings(config);

    /// <summary>Returns whether a configuration sets anything of its trees but their constraints.</summary>
    public static bool HasSettings(TrainingConfig config) =>
        config.Places.Keys.Any(key =>
            key.StartsWith("trees.", StringComparison.Ordinal)
            && !key.StartsWith("trees.monotone_constraints", StringComparison.Ordinal)
        );

    /// <summary>
    /// Returns a shape with its chosen rounds. An update shrinks these trees and restores them in few rounds, so its trees are sized to
    /// learn as much in those: a weak signal gets small ones, which do not overfit, and a rich one large ones.
    /// </summary>
    public static TreesConfig WithRounds(TreesConfig shape, int rounds)
    {
        var leaves =
            shape.NumLeaves
            * rounds
            * shape.LearningRate
            / (UpdateDefaults.Rounds * UpdateDefaults.StableRate);
        return shape with
        {
            NumIterations = Math.Max(1, rounds),
            EarlyStoppingRounds = null,
            LaterLeaves = (int)Math.Clamp(leaves, MinLaterLeaves, LightGbm.NumLeaves),
        };
    }

    /// <summary>Returns the settings that later trees inherit from trees that chose their own size. They grow with the dataset.</summary>
    public static TreesConfig ForLaterTrees(TreesConfig chosen, DatasetManifest dataset)
    {
        var rows = DatasetSizes.RowsOf(dataset, "train");
        return LightGbm with
        {
            NumLeaves = (int)
                Math.Clamp(rows / RowsPerLaterLeaf, chosen.LaterLeaves!.Value, LightGbm.NumLeaves),
            MinDataInLeaf = (int)Math.Clamp(MinLeafFraction * rows, 1, LightGbm.MinDataInLeaf),
            // Greedy splits overfit a signal that random ones suited, but a rich one is more than random ones restore in an update.
            ExtraTrees = chosen.ExtraTrees && chosen.LaterLeaves < LightGbm.NumLeaves,
            MinDataPerGroup = chosen.MinDataPerGroup,
            CatSmooth = chosen.CatSmooth,
            MaxCatToOnehot = chosen.MaxCatToOnehot,
        };
    }

    /// <summary>
    /// Returns the chi-square statistic that a split of an update needs. Updates keep adding trees, so those of a weak signal would end up
    /// fitting noise. A rich signal needs none, because its many small effects must be restored after each shrinking.
    /// </summary>
    /// <param name="later">Settings that were inherited through <see cref="ForLaterTrees"/>; any others need none.</param>
    public static double MinEvidenceOf(TreesConfig later) =>
        later.LaterLeaves is null
            ? 0
            : MaxEvidence * (1 - ((double)later.NumLeaves / LightGbm.NumLeaves));

    /// <summary>Returns the configuration with its trees, or with the shapes that training compares.</summary>
    public static TrainingConfig Apply(TrainingConfig config, DatasetManifest dataset)
    {
        var rows = DatasetSizes.RowsOf(dataset, "train");
        var common = config.Trees with
        {
            NumIterations = MaxRounds,
            EarlyStoppingRounds = Patience,
            MinDataInLeaf = 3,
            MinDataPerGroup = 20,
            CatSmooth = 20,
            MaxCatToOnehot = 64,
            LaterLeaves = LightGbm.NumLeaves,
            BaggingFraction = rows < MinBaggedRows ? 1 : 0.8,
        };

        // Random validation rows lie between the training rows, so they would not stop trees that memorize periods.
        if (
            rows >= LargeRows
            && OrderingTimes.FindForFolds(config, dataset) is null
            && DatasetSizes.RowsOf(dataset, "validation") >= MinValidationRows
        )
            return config with { Trees = Large(common, rows) };

        TreesConfig[] shapes = rows >= LargeRows ? [Large(common, rows)] : Small(common, rows);
        return config with
        {
            // What a fit uses that has too few rows to compare the shapes, or no reason to.
            Trees = shapes[0] with
            {
                NumIterations = config.Trees.NumIterations,
                EarlyStoppingRounds = null,
                MinDataInLeaf = rows < MinBaggedRows ? 1 : shapes[0].MinDataInLeaf,
            },
            TreeShapes = shapes,
        };
    }

    /// <summary>Shallow trees suit weak or additive effects, extremely randomized ones smooth effects, and deep ones interactions.</summary>
    private static TreesConfig[] Small(TreesConfig common, long rows)
    {
        // Small steps average out more of the sampling, but only few rows make them cheap.
        var rate = rows < SmallStepRows ? 0.05 : 0.08;
        return
        [
            common with
            {
                NumLeaves = 6,
                LearningRate = rate,
                LambdaL2 = 4,
                FeatureFractionBynode = 0.3,
            },
            common with
            {
                NumLeaves = (int)Math.Clamp(rows / RowsPerRandomLeaf, 5, 31),
                LearningRate = 0.08,
                LambdaL2 = 1,
                FeatureFraction = 0.7,
                ExtraTrees = true,
            },
            common with
            {
                NumLeaves = 31,
                MaxDepth = 7,
                LearningRate = 0.05,
                LambdaL2 = 3,
                FeatureFractionBynode = 0.3,
            },
        ];
    }

    private static TreesConfig Large(TreesConfig common, long rows)
    {
        var rounds = (int)Math.Clamp(RowRounds / rows, MinLargeRounds, MaxRounds);
        return common with
        {
            NumIterations = rounds,
            LearningRate = Math.Round(Math.Max(0.06, Reach / rounds), 2),
            NumLeaves = 63,
            MinDataInLeaf = 10,
            LambdaL2 = 5,
            FeatureFractionBynode = 0.7,
            BaggingFraction = 1,
        };
    }
}
