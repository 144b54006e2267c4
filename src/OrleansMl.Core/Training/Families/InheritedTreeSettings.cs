using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <summary>Fills in the tree settings that a warm start omits with those of its start version.</summary>
internal static class InheritedTreeSettings
{
    /// <summary>Returns the completed configuration, and the inherited keys that differ from their defaults.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Inherited) Apply(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        if (start is not { Members.Count: 0, Plan.Trees: { } earlier })
            return (config, []);

        // Settings of this run end the automatic choice, so that the next run inherits them.
        var laterLeaves = TreeDefaults.HasSettings(config) ? null : earlier.LaterLeaves;
        if (earlier.LaterLeaves is not null)
            earlier = TreeDefaults.ForLaterTrees(earlier, dataset);

        List<ChosenKey> inherited = [];
        var own = config.Trees;
        var constraints = ConstraintsOf(config, start);
        var trees = own with
        {
            LaterLeaves = laterLeaves,
            // A large number relies on early stopping, which is not inherited because it needs validation rows.
            NumIterations = Inherit(
                "num_iterations",
                own.NumIterations,
                Math.Min(own.NumIterations, earlier.NumIterations)
            ),
            LearningRate = Inherit("learning_rate", own.LearningRate, earlier.LearningRate),
            NumLeaves = Inherit("num_leaves", own.NumLeaves, earlier.NumLeaves),
            MaxDepth = Inherit("max_depth", own.MaxDepth, earlier.MaxDepth),
            MinDataInLeaf = Inherit("min_data_in_leaf", own.MinDataInLeaf, earlier.MinDataInLeaf),
            MinSumHessianInLeaf = Inherit(
                "min_sum_hessian_in_leaf",
                own.MinSumHessianInLeaf,
                earlier.MinSumHessianInLeaf
            ),
            FeatureFraction = Inherit(
                "feature_fraction",
                own.FeatureFraction,
                earlier.FeatureFraction
            ),
            FeatureFractionBynode = Inherit(
                "feature_fraction_bynode",
                own.FeatureFractionBynode,
                earlier.FeatureFractionBynode
            ),
            MaxCatToOnehot = Inherit(
                "max_cat_to_onehot",
                own.MaxCatToOnehot,
                earlier.MaxCatToOnehot
            ),
            BaggingFraction = Inherit(
                "bagging_fraction",
                own.BaggingFraction,
                earlier.BaggingFraction
            ),
            ExtraTrees = Inherit("extra_trees", own.ExtraTrees, earlier.ExtraTrees),
            LambdaL1 = Inherit("lambda_l1", own.LambdaL1, earlier.LambdaL1),
            LambdaL2 = Inherit("lambda_l2", own.LambdaL2, earlier.LambdaL2),
            MinGainToSplit = Inherit(
                "min_gain_to_split",
                own.MinGainToSplit,
                earlier.MinGainToSplit
            ),
            MaxBin = Inherit("max_bin", own.MaxBin, earlier.MaxBin),
            CatSmooth = Inherit("cat_smooth", own.CatSmooth, earlier.CatSmooth),
            MinDataPerGroup = Inherit(
                "min_data_per_group",
                own.MinDataPerGroup,
                earlier.MinDataPerGroup
            ),
            MonotoneConstraints =
                constraints.Count == 0
                    ? own.MonotoneConstraints
                    : Inherit("monotone_constraints", own.MonotoneConstraints, constraints),
        };
        return (config with { Trees = trees }, laterLeaves is null ? inherited : []);

        T Inherit<T>(string key, T configured, T value)
        {
            var isOwn =
                config.HasKey($"trees.{key}")
                || (config.IsUpdate && UpdateDefaults.OwnKeys.Contains(key));
            if (isOwn || Equals(configured, value))
                return configured;

            inherited.Add(new ChosenKey($"trees.{key}", JsonSerializer.Serialize(value)));
            return value;
        }
    }

    /// <summary>Returns a note that lists the inherited keys, if there are any.</summary>
    public static IReadOnlyList<string> Notes(IReadOnlyList<ChosenKey> inherited, ModelStart start)
    {
        var settings = string.Join(", ", inherited.Select(key => $"{key.Path} = {key.Value}"));
        return inherited.Count == 0
            ? []
            : [$"Settings inherited from {start.Version}: {settings}."];
    }

    private static Dictionary<string, int> ConstraintsOf(TrainingConfig config, ModelStart start)
    {
        // LightGBM does not support constraints with these losses.
        if (config.Outputs.Any(o => o.Loss.Kind is LossKind.Quantile or LossKind.MeanAbsolute))
            return [];

        return start
            .Plan.Inputs.Where(earlier => config.Inputs.Any(input => input.Name == earlier.Name))
            .Select(input =>
                (input.Name, Direction: start.Plan.Trees!.DirectionOf(input.Name, input.Column))
            )
            .Where(input => input.Direction != 0)
            .ToDictionary();
    }
}
