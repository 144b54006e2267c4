using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Architectures.Images;
using OrleansMl.Core.Training.Architectures.SmallTables;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <summary>Chooses the unset values of <c>model_type: network</c> from the dataset's size and columns.</summary>
internal static class NetworkDefaults
{
    /// <summary>Returns the completed configuration and the values chosen.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Decide(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        var (shaped, shape) = config.LearnsRepresentation
            ? RepresentationKeys.Decide(config, dataset, start)
            : (config, []);
        var (decided, chosen) = DecideSteps(shaped, dataset, start);
        (decided, chosen) = ImageFileInputs.ApplyDefaults(decided, chosen, dataset);
        return (decided, [.. shape, .. chosen]);
    }

    private static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) DecideSteps(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        if (config.Online is not null)
            return Online(config);
        if (config.Privacy is not null)
            return Private(config, DatasetSizes.RowsOf(dataset, "train"));
        if (start is not null)
            return SolverDefaults.SolvesUpdate(config, start)
                ? SolverDefaults.Apply(config, dataset)
                : WarmStart(config, dataset, start);
        if (SolverDefaults.IsSolved(config, dataset))
            return SolverDefaults.Apply(config, dataset);

        var (stepped, chosen) = Step(config, dataset);
        (stepped, chosen) = LinearProbeDefaults.Apply(
            stepped,
            chosen,
            DatasetSizes.RowsOf(dataset, "train")
        );
        return SmallTableDefaults.Apply(stepped, chosen, DatasetSizes.RowsOf(dataset, "train"));
    }

    private static (TrainingConfig, IReadOnlyList<ChosenKey>) WarmStart(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start
    )
    {
        if (config.StartFrom?.Take is not StartPart.All)
            return Step(config, dataset);
        if (!NewTargets.AreIn(config, dataset, start))
            return config.Rows is TrainingRowScope.New
                ? Continue(config, dataset, start)
                : Step(config, dataset);

        // A new class starts from random weights and must outweigh the trained ones, which takes as many steps as a first training.
        var all = DatasetSizes.RowsOf(dataset, "train");
        var rows = all;
        List<ChosenKey> replay = [];
        if (config.Rows is TrainingRowScope.New)
        {
            (config, replay) = ReplayDefaults.Replay(config, dataset, start);
            rows = Math.Min(all, ReplayDefaults.RowsOfIncrement(config, dataset, start));
        }
        var (decided, chosen) = Step(
            config,
            dataset,
            rows,
            StepDefaults.NewClassRate(start.Plan, rows)
        );
        return (decided, [.. replay, .. chosen]);
    }

    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Step(
        TrainingConfig config,
        DatasetManifest dataset
    ) =>
        Step(
            config,
            dataset,
            DatasetSizes.RowsOf(dataset, "train"),
            StepDefaults.LearningRate(DatasetSizes.RowsOf(dataset, "train"))
        );

    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Step(
        TrainingConfig config,
        DatasetManifest dataset,
        long rows,
        double learningRate
    )
    {
        var chosen = new List<ChosenKey>();
        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with
            {
                BatchSize = StepDefaults.BatchSize(rows, config.LearnsRepresentation),
            };
            chosen.Add(new ChosenKey("trainer.batch_size", Write(trainer.BatchSize)));
        }
        if (!config.HasKey("trainer.epochs"))
        {
            trainer = trainer with
            {
                Epochs = StepDefaults.Epochs(rows, trainer.BatchSize, config.LearnsRepresentation),
            };
            chosen.Add(new ChosenKey("trainer.epochs", Write(trainer.Epochs)));
            if (
                trainer.EarlyStopping is null
                && StepDefaults.EarlyStopping(
                    trainer.Epochs,
                    DatasetSizes.RowsOf(dataset, "validation"),
                    hasRareValues: CategoryDefaults.WithRareValues(config, dataset).Count > 0
                )
                    is { } stopping
            )
            {
                trainer = trainer with { EarlyStopping = stopping };
                chosen.Add(
                    new ChosenKey(
                        "trainer.early_stopping",
                        $"{{ metric: {stopping.Metric}, patience: {Write(stopping.Patience)} }}"
                    )
                );
            }
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            // Averaging updates across slots permits a higher learning rate.
            var rate = learningRate * Math.Min(2, Math.Sqrt(config.Workers?.Count ?? 1));
            rate = Math.Round(rate, 5);
            trainer = trainer with { Optimizer = trainer.Optimizer with { LearningRate = rate } };
            chosen.Add(new ChosenKey("trainer.optimizer.learning_rate", Write(rate)));
        }
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>The noise of a private step is the same for any batch size, so batches are large and steps are few.</summary>
    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Private(
        TrainingConfig config,
        long rows
    )
    {
        List<ChosenKey> chosen = [];
        if (config.StartFrom is null && SolverDefaults.IsLinear(config))
        {
            (var inputs, chosen) = SolverDefaults.SpreadCategories(config);
            config = config with
            {
                InputFeatures = new() { Listed = inputs, Except = null },
            };
        }

        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with { BatchSize = StepDefaults.PrivateBatchSize(rows) };
            chosen.Add(new ChosenKey("trainer.batch_size", Write(trainer.BatchSize)));
        }
        if (!config.HasKey("trainer.epochs"))
        {
            trainer = trainer with { Epochs = StepDefaults.PrivateEpochs };
            chosen.Add(new ChosenKey("trainer.epochs", Write(trainer.Epochs)));
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            var rate = StepDefaults.PrivateRate(
                config.StartFrom is null && SolverDefaults.IsLinear(config)
            );
            trainer = trainer with { Optimizer = trainer.Optimizer with { LearningRate = rate } };
            chosen.Add(new ChosenKey("trainer.optimizer.learning_rate", Write(rate)));
        }
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>Chooses defaults for online learning, which trains on each event as it arrives.</summary>
    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Online(TrainingConfig config)
    {
        List<ChosenKey> chosen = [];
        var rate = StepDefaults.OnlineRate(SolverDefaults.IsLinear(config));
        if (config.StartFrom is null && SolverDefaults.IsLinear(config))
        {
            (var inputs, chosen) = SolverDefaults.SpreadCategories(config);
            config = config with
            {
                InputFeatures = new() { Listed = inputs, Except = null },
            };
        }
        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with { BatchSize = 1 };
            chosen.Add(new ChosenKey("trainer.batch_size", "1"));
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            trainer = trainer with { Optimizer = trainer.Optimizer with { LearningRate = rate } };
            chosen.Add(new ChosenKey("trainer.optimizer.learning_rate", Write(rate)));
        }
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>Chooses short, conservative training for a model that is fine-tuned on new rows only.</summary>
    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Continue(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start
    )
    {
        (config, var chosen) = ReplayDefaults.Replay(config, dataset, start);
        var rows = ReplayDefaults.RowsOfIncrement(config, dataset, start);
        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with { BatchSize = StepDefaults.BatchSize(rows) };
            chosen.Add(new ChosenKey("trainer.batch_size", Write(trainer.BatchSize)));
        }
        if (!config.HasKey("trainer.epochs"))
        {
            trainer = trainer with { Epochs = StepDefaults.ContinuedEpochs };
            chosen.Add(new ChosenKey("trainer.epochs", Write(trainer.Epochs)));
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            trainer = trainer with
            {
                Optimizer = trainer.Optimizer with { LearningRate = StepDefaults.ContinuedRate },
            };
            chosen.Add(
                new ChosenKey(
                    "trainer.optimizer.learning_rate",
                    Write(trainer.Optimizer.LearningRate)
                )
            );
        }
        return (config with { Trainer = trainer }, chosen);
    }

    private static string Write(IFormattable value) =>
        value.ToString(null, CultureInfo.InvariantCulture);
}
