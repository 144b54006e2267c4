using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Families;

/// <summary>
/// Keeps boosting stable if a class is rare. A leaf's value is its gradient divided by its Hessian, which is about 1/p for rows of a
/// class with the frequency p. Without a penalty, the first trees overshoot so far that later ones diverge.
/// </summary>
internal static class RareClassDefaults
{
    private const string Key = "trees.lambda_l2";

    /// <summary>At this frequency, the default learning rate already moves a logit by 5 in one round.</summary>
    private const double RareFraction = 0.02;

    /// <summary>Between these frequencies of the rarest class, the penalty fades out, so that no single row changes the model much.</summary>
    private const double FadeStart = 0.1;
    private const double FadeEnd = 0.3;

    /// <summary>The default of XGBoost.</summary>
    private const int Penalty = 1;

    /// <summary>Adds an L2 penalty to trees that have a rare class, unless the configuration sets one.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Apply(
        TrainingConfig config,
        DatasetManifest dataset
    )
    {
        if (config.HasKey(Key))
            return (config, []);

        var rarest = config
            .Outputs.SelectMany(output => ClassFractions(output, dataset))
            .DefaultIfEmpty(1)
            .Min();
        var penalty =
            rarest < RareFraction ? Penalty
            : config.CountsVocabularies
                ? Math.Round(
                    Penalty * Math.Clamp((FadeEnd - rarest) / (FadeEnd - FadeStart), 0, 1),
                    2
                )
            : 0;
        return penalty == 0
            ? (config, [])
            : (
                config with
                {
                    Trees = config.Trees with { LambdaL2 = penalty },
                },
                [new ChosenKey(Key, penalty.ToString(CultureInfo.InvariantCulture))]
            );
    }

    private static IEnumerable<double> ClassFractions(
        OutputFeatureConfig output,
        DatasetManifest dataset
    ) =>
        output.Type is FeatureType.Binary or FeatureType.Category
            ? dataset
                .Statistics.Where(split => split.Split == "train")
                .SelectMany(split => split.Columns)
                .Where(column => column.Column == output.Column)
                .SelectMany(column =>
                    column.Values.Select(value => (double)value.Count / column.Count)
                )
            : [];
}
