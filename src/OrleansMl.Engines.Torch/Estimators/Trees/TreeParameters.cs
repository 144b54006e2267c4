using System.Globalization;
using System.Text;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>Translates a configuration to LightGBM parameters.</summary>
internal static class TreeParameters
{
    /// <summary>The histograms of up to this many columns stay in the CPU's cache together.</summary>
    private const int MaxRowWiseColumns = 32;

    /// <summary>Returns the binning and boosting parameters.</summary>
    /// <param name="isSmall">Whether a second copy of the bins takes little memory.</param>
    public static string Of(ModelPlan plan, TrainerConfig trainer, int threads, bool isSmall)
    {
        var trees = plan.Trees!;
        var text = new StringBuilder();
        Add("num_threads", threads);
        Add("seed", trainer.Seed & int.MaxValue);
        // LightGBM would otherwise choose row-wise or column-wise histograms by timing, which changes the result's bits.
        // On one thread, both add the rows in the same order.
        var isRowWise =
            threads == 1
            && isSmall
            && trees is { FeatureFraction: 1, BaggingFraction: 1 }
            && plan.Inputs.Sum(input => input.Width) <= MaxRowWiseColumns;
        text.Append(isRowWise ? "force_row_wise=true " : "force_col_wise=true ");
        text.Append("deterministic=true verbosity=-1 ");
        // With few rows, no feature may be splittable. That should yield a single-leaf tree, not an error.
        text.Append("feature_pre_filter=false ");
        Add("learning_rate", trees.LearningRate);
        Add("num_leaves", trees.NumLeaves);
        Add("max_depth", trees.MaxDepth ?? -1);
        Add("min_data_in_leaf", trees.MinDataInLeaf);
        Add("min_sum_hessian_in_leaf", trees.MinSumHessianInLeaf);
        Add("feature_fraction", trees.FeatureFraction);
        Add("feature_fraction_bynode", trees.FeatureFractionBynode);
        Add("bagging_fraction", Share(trees, 2));
        Add("bagging_freq", trees.BaggingFraction < 1 ? 1 : 0);
        Add("lambda_l1", trees.LambdaL1);
        Add("lambda_l2", trees.LambdaL2);
        Add("min_gain_to_split", trees.MinGainToSplit);
        Add("max_bin", trees.MaxBin);
        Add("cat_smooth", trees.CatSmooth);
        Add("min_data_per_group", trees.MinDataPerGroup);
        Add("max_cat_to_onehot", trees.MaxCatToOnehot);
        if (trees.ExtraTrees)
            text.Append("extra_trees=true ");
        List<int> categories = [];
        List<int> directions = [];
        foreach (var input in plan.Inputs)
        {
            if (input.Transform is CategoryTransform)
                categories.Add(directions.Count);
            directions.AddRange(
                Enumerable.Repeat(trees.DirectionOf(input.Name, input.Column), input.Width)
            );
        }
        if (categories.Count > 0)
            text.Append($"categorical_feature={string.Join(',', categories)} ");
        if (directions.Exists(direction => direction != 0))
            text.Append($"monotone_constraints={string.Join(',', directions)} ");
        return text.ToString();

        void Add(string key, IFormattable value) =>
            text.Append($"{key}={value.ToString(null, CultureInfo.InvariantCulture)} ");
    }

    /// <summary>
    /// Bounds the leaves that are added to earlier trees. Where those are confidently wrong, the Hessian is near zero, and an unbounded Newton
    /// step would overshoot by orders of magnitude.
    /// </summary>
    public static string OfWarmStart(HeadPlan head) =>
        head.Loss
            is LossKind.CrossEntropy
                or LossKind.BinaryCrossEntropy
                or LossKind.Tweedie
                or LossKind.Poisson
            ? "max_delta_step=5 "
            : "";

    /// <summary>Returns an output's objective parameters.</summary>
    public static string Of(HeadPlan head) =>
        head.Loss switch
        {
            // Two classes use the binary objective, which needs half the trees.
            LossKind.CrossEntropy when head.Classes.Count > 2 =>
                $"objective=multiclass metric=multi_logloss num_class={head.Classes.Count}",
            LossKind.CrossEntropy or LossKind.BinaryCrossEntropy =>
                "objective=binary metric=binary_logloss",
            LossKind.MeanSquared => "objective=regression metric=l2",
            LossKind.MeanAbsolute => "objective=regression_l1 metric=l1",
            LossKind.Huber => string.Create(
                CultureInfo.InvariantCulture,
                $"objective=huber metric=huber alpha={head.HuberDelta}"
            ),
            LossKind.Quantile => string.Create(
                CultureInfo.InvariantCulture,
                $"objective=quantile metric=quantile alpha={head.Share}"
            ),
            LossKind.Poisson => "objective=poisson metric=poisson",
            LossKind.Tweedie => string.Create(
                CultureInfo.InvariantCulture,
                $"objective=tweedie metric=tweedie tweedie_variance_power={head.VariancePower}"
            ),
            LossKind.LambdaRank => "objective=lambdarank metric=ndcg eval_at=10 label_gain="
                + string.Join(
                    ',',
                    ((IRelevanceGrades)head.Task!)
                        .Gains()
                        .Select(gain => gain.ToString(CultureInfo.InvariantCulture))
                ),
            _ => throw new NotSupportedException(
                $"Boosted trees do not support the loss {head.Loss}."
            ),
        };

    /// <summary>
    /// Returns sampling parameters that depend only on the iteration number, so that a resumed run samples identically. LightGBM reseeds
    /// bagging only when the fraction changes, so the fraction is perturbed negligibly.
    /// </summary>
    public static string? Drawn(TreesConfig trees, long seed, int iteration)
    {
        if (
            trees is
            { FeatureFraction: 1, FeatureFractionBynode: 1, BaggingFraction: 1, ExtraTrees: false }
        )
            return null;
        var drawn = SplitMix64.For(seed, RandomPurpose.Trees, iteration).NextBelow(int.MaxValue);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"feature_fraction_seed={drawn} bagging_seed={drawn} extra_seed={drawn / 2} bagging_fraction={Share(trees, iteration % 2):R}"
        );
    }

    private static double Share(TreesConfig trees, int variant) =>
        trees.BaggingFraction < 1 ? trees.BaggingFraction * (1 - (variant * 1e-12)) : 1;
}
