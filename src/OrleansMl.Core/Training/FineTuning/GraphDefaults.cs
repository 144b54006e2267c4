using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Decides the training settings that the configuration of an imported graph leaves open.</summary>
internal static class GraphDefaults
{
    /// <summary>Below this many parameters, a graph trains as fast as a configured network.</summary>
    private const long LargeModel = 1_000_000;

    private const int MaxBatchSize = 32;
    private const int EvaluationBatchSize = 64;

    /// <summary>A row of a segmentation model has a logit for each pixel and class, which can take hundreds of megabytes.</summary>
    private const int SegmentationBatchSize = 4;

    /// <summary>The steps that a pretrained model usually needs on a small dataset.</summary>
    private const int Steps = 300;

    private const int MinEpochs = 3;
    private const int MaxEpochs = 20;

    /// <summary>Adapters, a lone head and small models start far from a solution.</summary>
    private const double FastRate = 1e-3;

    /// <summary>Larger steps destroy what a large model has learned in pretraining.</summary>
    private const double FineTuningRate = 1e-4;

    /// <summary>Returns the configuration with these settings, and what was chosen.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Decide(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start
    )
    {
        (config, var chosen, var rows) = ChooseRows(config, dataset, start);
        var isLarge =
            start.Graph!.Source.Parameters.Sum(parameter => parameter.Elements()) >= LargeModel;
        var trainsFew =
            config.Lora is not null
            || config.StartFrom?.Rates.GetValueOrDefault(LearningRateMultipliers.Trunk, 1) == 0;
        var trainer = config.Trainer;
        var choices = new TrainerChoices(config, chosen);
        var batchSize = choices.Choose("batch_size", trainer.BatchSize, BatchSizeOf(config, rows));
        trainer = trainer with
        {
            BatchSize = batchSize,
            EvaluationBatchSize = choices.Choose(
                "evaluation_batch_size",
                trainer.EvaluationBatchSize,
                Segments(config)
                    ? batchSize
                    : Math.Min(EvaluationBatchSize, Math.Max(2 * batchSize, 16))
            ),
            Epochs = config.Online is null
                ? choices.Choose(
                    "epochs",
                    trainer.Epochs,
                    EpochsOf(config, rows, batchSize, isLarge)
                )
                : trainer.Epochs,
            Optimizer = trainer.Optimizer with
            {
                LearningRate = choices.Choose(
                    "optimizer.learning_rate",
                    trainer.Optimizer.LearningRate,
                    isLarge && !trainsFew ? FineTuningRate : FastRate
                ),
            },
        };

        if (
            config is { Privacy: null, Online: null, Trainer.EarlyStopping: null }
            && !config.HasKey("trainer.epochs")
            && StepDefaults.EarlyStopping(trainer.Epochs, RowsOf(dataset, "validation"))
                is { } stopping
        )
        {
            trainer = trainer with { EarlyStopping = stopping };
            chosen.Add(
                new(
                    "trainer.early_stopping",
                    $"{{ metric: {stopping.Metric}, patience: {stopping.Patience} }}"
                )
            );
        }
        return (config with { Trainer = trainer, Workers = WorkersOf(config, chosen) }, chosen);
    }

    /// <summary>Chooses the replay of an incremental run, and estimates the rows of an epoch.</summary>
    public static (TrainingConfig Config, List<ChosenKey> Chosen, long Rows) ChooseRows(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        var rows = RowsOf(dataset, "train");
        if (start is null || config.Rows is not TrainingRowScope.New)
            return (config, [], rows);

        (config, var chosen) = ReplayDefaults.Replay(config, dataset, start);
        return (
            config,
            chosen,
            Math.Min(rows, ReplayDefaults.NewTrainingRows(dataset, start) + (config.Replay ?? 0))
        );
    }

    /// <summary>Averages the workers' updates plainly. The outer momentum that speeds up a training from scratch makes adapters diverge.</summary>
    public static WorkersConfig? WorkersOf(TrainingConfig config, List<ChosenKey> chosen)
    {
        if (
            config.Workers is not { } workers
            || config.HasKey("workers.momentum")
            || config.HasKey("workers.learning_rate")
        )
            return config.Workers;

        var steps = workers.Steps is { } count ? $" steps: {count}," : "";
        chosen.Add(
            new(
                "workers",
                $"{{ count: {workers.Count},{steps} encoding: {workers.Encoding}, learning_rate: 1, momentum: 0 }}"
            )
        );
        return workers with { LearningRate = 1, Momentum = 0 };
    }

    private static int BatchSizeOf(TrainingConfig config, long rows) =>
        config switch
        {
            { Online: not null } => 1,
            { Privacy: not null } => Math.Max(1, StepDefaults.PrivateBatchSize(rows)),
            _ => Math.Min(
                Segments(config) ? SegmentationBatchSize : MaxBatchSize,
                StepDefaults.BatchSize(rows)
            ),
        };

    private static bool Segments(TrainingConfig config) =>
        config.Outputs is [{ Type: FeatureType.SemanticSegmentation }];

    private static int EpochsOf(TrainingConfig config, long rows, int batchSize, bool isLarge)
    {
        if (config.Privacy is not null)
            return isLarge ? MinEpochs : StepDefaults.PrivateEpochs;

        return isLarge || config.Rows is TrainingRowScope.New
            ? (int)
                Math.Clamp(
                    Steps / Math.Max(1, TrainingSteps.PerEpoch(rows, batchSize)),
                    MinEpochs,
                    MaxEpochs
                )
            : StepDefaults.Epochs(rows, batchSize);
    }

    /// <summary>Returns the number of rows in a split.</summary>
    public static long RowsOf(DatasetManifest dataset, string split) =>
        dataset.Statistics.FirstOrDefault(statistics => statistics.Split == split)?.Rows ?? 0;
}
