using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>
/// Keeps boosting stable if a class is rare. A leaf's value is its gradient divided by its Hessian, which is about 1/p for rows of a
/// class with the frequency p. Without a penalty, the first trees overshoot so far that later ones diverge.
/// </summary>
internal static class RareClassDefaults
{
    private const string Key = "trees.lambda_l2";

    /// <summary>At this frequency, the default learning rate already moves a logit by 5 in one round.</summary>
    private const double RareFraction = 0.02;

    /// <summary>The default of XGBoost.</summary>
    private const int Penalty = 1;

    /// <summary>Adds an L2 penalty to trees that have a rare class, unless the configuration sets one.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Apply(
        TrainingConfig config,
        DatasetManifest dataset
    ) =>
        config.DefaultsRevision >= DefaultsRevisions.TextAndRareClasses
        && !config.HasKey(Key)
        && config.Outputs.Any(output => HasRareClass(output, dataset))
            ? (
                config with
                {
                    Trees = config.Trees with { LambdaL2 = Penalty },
                },
                [new ChosenKey(Key, $"{Penalty}")]
            )
            : (config, []);

    private static bool HasRareClass(OutputFeatureConfig output, DatasetManifest dataset) =>
        output.Type is FeatureType.Binary or FeatureType.Category
        && dataset
            .Statistics.Where(split => split.Split == "train")
            .SelectMany(split => split.Columns)
            .Where(column => column.Column == output.Column)
            .Any(column => column.Values.Any(value => value.Count < RareFraction * column.Count));
}
