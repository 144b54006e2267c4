using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Training;

/// <summary>Keeps training runs and search trials from using model settings that silos of an earlier release cannot read.</summary>
internal static class ModelUpgradeGate
{
    /// <summary>Checks a configuration against the releases that may still run in the cluster.</summary>
    /// <exception cref="ConflictException">The configuration has such a setting, and the cluster upgrade is not finished.</exception>
    public static async Task RequireAsync(
        IClusterUpgrade upgrade,
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        var setting = config switch
        {
            { HasAdversarialKey: true } => "Configurations with 'adversarial'",
            { HasKernel: true } => "Kernel models",
            { HasExtraTreesKey: true } => "Configurations with 'extra_trees'",
            { HasExplicitAuto: true } => "Configurations with 'accelerator: auto'",
            _ when UsesQuantileMetric(config) =>
                "Configurations with the metrics 'pinball' or 'covered'",
            _ => null,
        };

        if (setting is not null)
            await upgrade.RequireAsync(IClusterUpgrade.Since020, setting, cancellationToken);

        if (
            config.Inputs.Any(input =>
                input.Preprocessing
                    is TextPreprocessing
                        and not { Weighting: null, CharacterNgrams: null }
            )
        )
            await upgrade.RequireAsync(
                IClusterUpgrade.Since030,
                "Configurations with 'weighting' or 'character_ngrams'",
                cancellationToken
            );
    }

    private static bool UsesQuantileMetric(TrainingConfig config)
    {
        string[] uses =
        [
            .. config.Promotion?.When ?? [],
            config.Trainer.EarlyStopping?.Metric ?? "",
            .. config.Members.Select(member => member.Trainer.EarlyStopping?.Metric ?? ""),
        ];
        return MetricNames
            .ForQuantiles(config, MetricNames.Pinball)
            .Concat(MetricNames.ForQuantiles(config, MetricNames.Covered))
            .Any(metric => uses.Any(use => use.Contains(metric, StringComparison.Ordinal)));
    }
}
