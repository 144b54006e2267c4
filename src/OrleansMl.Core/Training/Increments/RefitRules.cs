using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Increments;

/// <summary>Decides whether a run is scored on held-out rows and then refitted on them, which makes a run on new rows an update.</summary>
internal static class RefitRules
{
    private const string Train = "train";

    /// <summary>Returns the configuration with <see cref="TrainingConfig.Refit"/> decided, and the notes on what that changed.</summary>
    public static (TrainingConfig Config, IReadOnlyList<string> Notes) Resolve(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        PlanReading reading
    )
    {
        var isRequested = config.Refit
            ?? (
                config.HalfLife is not null || config.Task?.Supports(TaskCapability.Updates) is true
            );
        var obstacle = FindObstacle(config, start);
        if (isRequested && obstacle is not null)
            reading.ReportKey("", config.Refit is null ? "half_life" : "refit", obstacle);

        if (
            !isRequested
            && obstacle is null
            && ChooseSecondFit(config, dataset) is var second and not SecondFit.None
        )
            return (config with { Refit = second is SecondFit.AllRows, SecondFit = second }, []);

        var isDefault =
            config is { Refit: null, Rows: TrainingRowScope.New }
            && !SolverDefaults.TakesSteps(config);
        if (
            isDefault
            && obstacle is null
            && config.Members.Count == 0
            && NeedsForgetting(config, dataset)
        )
            return (
                config with
                {
                    Refit = false,
                },
                [
                    "A promotion rule needs 'forgetting', so this run leaves the newest rows of the split by time unseen. For an update that learns them, remove that rule.",
                ]
            );
        if (obstacle is not null || !(isRequested || isDefault))
        {
            RequireNoUpdateKeys(config, obstacle, reading);
            return (config with { Refit = false }, []);
        }

        return (
            config with
            {
                Refit = true,
                CrossValidation = null,
                UpdatesSince = start?.Dataset?.Version,
            },
            config.CrossValidation is null
                ? []
                : ["An update is scored on its newest rows, so cross_validation has no effect."]
        );
    }

    /// <summary>Returns the dataset with the statistics of all rows as its training statistics, because a refit learns every split.</summary>
    public static DatasetManifest WithAllRowsTrained(DatasetManifest dataset)
    {
        if (dataset.Statistics.Count == 0)
            return dataset;

        var all = dataset
            .Statistics.Select(split =>
                (IReadOnlyList<SplitStatistics>)[split with { Split = Train }]
            )
            .Aggregate(
                (one, other) => DatasetStatistics.Combine(one, other, new StatisticsLimits())
            );
        return dataset with
        {
            Statistics =
            [
                .. all,
                .. dataset.Statistics.Where(split => split.Split != Train).Select(WithoutMissing),
            ],
        };
    }

    /// <summary>Reports a <c>half_life</c> for a model that ignores row weights.</summary>
    public static void CheckHalfLife(TrainingConfig config, TrainingPlan plan, PlanReading reading)
    {
        if (config.HalfLife is not null && !plan.Family.Traits.SupportsRowWeights)
            reading.ReportKey(
                "",
                "half_life",
                "this model does not support row weights; use model_type: trees, or a linear model that is solved with the newton optimizer."
            );
    }

    /// <summary>Without test rows, only the validation rows can judge the served model. An encoder is too large to store twice.</summary>
    private static SecondFit ChooseSecondFit(TrainingConfig config, DatasetManifest dataset)
    {
        if (
            config is not { Refit: null, Rows: TrainingRowScope.All }
            || !TreeDefaults.AppliesTo(config)
            || config.EncoderReferences.Any()
            || DatasetSizes.RowsOf(dataset, Train) == 0
            || DatasetSizes.RowsOf(dataset, "test") == 0
        )
            return SecondFit.None;
        if (dataset.Splits.Kind is not SplitKind.Given)
            return SecondFit.AllRows;

        return DatasetSizes.RowsOf(dataset, "validation") > 0
            ? SecondFit.Validation
            : SecondFit.None;
    }

    // The planner adds up the missing values of all splits.
    private static SplitStatistics WithoutMissing(SplitStatistics split) =>
        split with
        {
            Columns = [.. split.Columns.Select(column => column with { Missing = 0 })],
        };

    /// <summary>An update of a split by time learns every row, which leaves no old test rows for that metric.</summary>
    private static bool NeedsForgetting(TrainingConfig config, DatasetManifest dataset) =>
        dataset.Splits.Time is not null
        && config.Promotion?.When.Any(rule =>
            rule.Contains(MetricNames.Forgetting, StringComparison.Ordinal)
        )
            is true;

    private static void RequireNoUpdateKeys(
        TrainingConfig config,
        string? obstacle,
        PlanReading reading
    )
    {
        if (config.Rows is not TrainingRowScope.New)
            return;

        var remedy = obstacle ?? "remove it, or set 'refit: true'.";
        if (config.CrossValidation is not null)
            reading.ReportKey(
                "",
                "cross_validation",
                $"only an update accepts this setting with 'rows: new'; {remedy}"
            );
        if (config.ModelType is ModelType.Ensemble)
            reading.ReportKey(
                "",
                "start_from",
                $"an ensemble can only be updated; {obstacle ?? "remove 'refit: false'."}"
            );
    }

    private static string? FindObstacle(TrainingConfig config, ModelStart? start)
    {
        var conflict = config switch
        {
            { Online: not null } => "online",
            { Workers: not null } => "workers",
            { Privacy: not null } => "privacy",
            { Consolidation: > 0 } => "consolidation",
            { Distillation: > 0 } => "distillation",
            { Trainer.Optimizer.Keep: true } => "trainer.optimizer.keep",
            { StartFrom.Take: not StartPart.All } => "start_from.take",
            { Rows: TrainingRowScope.All, CrossValidation: not null } => "cross_validation",
            _ when start?.Graph is not null => "an imported model",
            { Rows: TrainingRowScope.All, StartFrom: not null } => "a warm start on all rows",
            _ when config.Task?.FindObstacle(TaskCapability.Updates) is { } obstacle => obstacle,
            { LearnsRepresentation: true } => "self-supervised training",
            { TrainsEncoders: true } => "a trainable encoder",
            _ when config.Inputs.Any(IsPixels) => "image inputs without a frozen encoder",
            _ => null,
        };
        return conflict is null ? null : $"a refit cannot be combined with {conflict}.";

        bool IsPixels(InputFeatureConfig input) =>
            input.Type is FeatureType.Image && config.EncoderOf(input) is null;
    }
}
