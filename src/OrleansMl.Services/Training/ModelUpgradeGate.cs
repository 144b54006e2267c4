using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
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

    /// <summary>Rejects configuration keys that silos of an older release could not read during a cluster upgrade.</summary>
    /// <returns>Whether the cluster supports inferring omitted settings from the data (<see cref="TrainingRunSpec.DataDecides"/>).</returns>
    public static async Task<bool> RequireForRunAsync(
        IClusterUpgrade upgrade,
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        if (PromotionPolicy.Parse(config.Promotion?.When ?? []).Any(rule => rule.TestsWarnings))
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Promotion rules that test warnings",
                cancellationToken
            );

        if (PromotionPolicy.Parse(config.Promotion?.When ?? []).Any(rule => rule.TestsReports))
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Promotion rules that test reports",
                cancellationToken
            );

        var dataDecides = await upgrade.KnowsAsync(IClusterUpgrade.Since010, cancellationToken);
        if (!dataDecides && config.IsSince010)
            await upgrade.RequireAsync(
                IClusterUpgrade.Since010,
                "Configurations with 'input_features: all', 'type: date', 'type: newton' or 'start_from'",
                cancellationToken
            );

        if (config.Privacy is not null)
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Configurations with 'privacy'",
                cancellationToken
            );
        if (config.HasNewSpellings)
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "The keys 'optional', 'unfreeze_after', 'hash_buckets' and 'quantile'",
                cancellationToken
            );

        if (config.StartFrom?.Fallback is not null)
            await upgrade.RequireAsync(
                IClusterUpgrade.Since030,
                "Configurations with 'start_from.fallback'",
                cancellationToken
            );

        await RequireAsync(upgrade, config, cancellationToken);

        if (config is { Features.Count: > 0, Rows: TrainingRowScope.New })
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Configurations with both 'features' and 'rows: new'",
                cancellationToken
            );

        if (config.Outputs.Any(output => output is not { Threshold: null, PositiveClass: null }))
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Configurations with 'threshold' or 'positive_class'",
                cancellationToken
            );

        return dataDecides;
    }
}
