using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Training.Increments;

/// <summary>Chooses the settings of an update's trees. <c>scripts/bench increments</c> measures them on real tables.</summary>
public static class UpdateDefaults
{
    /// <summary>The rounds that an update adds to the stable model, at most.</summary>
    public const int Rounds = 30;

    /// <summary>The learning rate of the stable model's new trees.</summary>
    public const double StableRate = 0.15;

    private const double StablePenalty = 5;

    // The correction learns from few rows, so its trees are small.
    private const int RecentRounds = 20;
    private const double RecentRate = 0.2;
    private const double RecentPenalty = 1;
    private const int RecentLeaves = 10;
    private const int LongRunLeaves = 15;
    private const int RecentRowsPerLeaf = 10;
    private const double RecentFeatureFraction = 0.8;

    /// <summary>The keys whose values suit a first training, which an update therefore does not inherit.</summary>
    internal static IReadOnlyList<string> OwnKeys { get; } =
    ["num_iterations", "learning_rate", "lambda_l2"];

    /// <summary>Adds the settings of its trees to an update. Those in the configuration apply to all of them.</summary>
    internal static UpdatePlan AddTrees(UpdatePlan plan, TrainingConfig config, ModelPlan model)
    {
        var trees = config.Trees;
        var defaults = new TreesConfig();

        // A heavy row would outweigh the penalty, so that the trees memorize a rare class and lose its recall.
        var heaviest = model.Heads.SelectMany(head => head.ClassWeights).Append(1).Max();
        var rounds = Choose("num_iterations", trees.NumIterations, Rounds + RecentRounds);
        var recentRounds = Choose(
            "num_iterations",
            Math.Min(RecentRounds, rounds / 2),
            RecentRounds
        );
        plan = plan with
        {
            HasFixedRounds = config.HasKey("trees.num_iterations"),
            StableTrees = trees with
            {
                NumIterations = rounds - recentRounds,
                LearningRate = Choose("learning_rate", trees.LearningRate, StableRate),
                LambdaL2 = Choose("lambda_l2", trees.LambdaL2, StablePenalty * heaviest),
            },
            RecentTrees = trees with
            {
                NumIterations = recentRounds,
                LearningRate = Choose("learning_rate", trees.LearningRate, RecentRate),
                LambdaL2 = Choose("lambda_l2", trees.LambdaL2, RecentPenalty * heaviest),
                NumLeaves = Choose(
                    "num_leaves",
                    trees.NumLeaves,
                    Math.Min(trees.NumLeaves, RecentLeaves)
                ),
                MinDataInLeaf = Choose(
                    "min_data_in_leaf",
                    trees.MinDataInLeaf,
                    trees.MinDataInLeaf == defaults.MinDataInLeaf
                        ? RecentRowsPerLeaf
                        : trees.MinDataInLeaf
                ),
                FeatureFraction = Choose(
                    "feature_fraction",
                    trees.FeatureFraction,
                    Math.Min(trees.FeatureFraction, RecentFeatureFraction)
                ),
                EarlyStoppingRounds = null,
            },
        };

        return plan with
        {
            LongRunTrees = plan.RecentTrees! with
            {
                LambdaL2 = plan.StableTrees!.LambdaL2,
                MinDataInLeaf = trees.MinDataInLeaf,
                NumLeaves = Choose(
                    "num_leaves",
                    trees.NumLeaves,
                    Math.Min(trees.NumLeaves, LongRunLeaves)
                ),
            },
        };

        T Choose<T>(string key, T configured, T otherwise) =>
            config.HasKey($"trees.{key}") ? configured : otherwise;
    }
}
