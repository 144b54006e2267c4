using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The defaults for fine-tuning a pretrained image or text model: few epochs, a low learning rate, warm-up and linear decay.</summary>
public static class EncoderDefaults
{
    /// <summary>The lowest peak learning rate of the layers that were not pretrained.</summary>
    private const double NewLayerRate = 1e-3;
    private const double AdapterRate = 5e-4;
    private const double EncoderRate = 2e-5;

    /// <summary>Narrow transformers tolerate, and need, larger steps than BERT-base.</summary>
    private const double NarrowTextRate = 1e-4;
    private const int MaxNarrowWidth = 384;

    private const int MinBatchSize = 16;
    private const int MaxBatchSize = 32;
    private const int Steps = 200;
    private const int MinEpochs = 4;
    private const int MaxEpochs = 10;
    private const double WarmupFraction = 0.1;

    /// <summary>Returns each parameter's learning rate multiplier. A rate that preserves pretrained weights would hardly move new layers.</summary>
    public static Func<string, double> MultipliersOf(TrainingPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        HashSet<string> pretrained =
        [
            .. ParameterNames.OfGraphs(plan.Model).Select(spec => spec.Name),
        ];
        var multiplier =
            plan.Model.RunsEncoders() && pretrained.Count > 0
                ? Math.Max(1, NewLayerRate / plan.Trainer.Optimizer.LearningRate)
                : 1;
        return name => pretrained.Contains(name) ? 1 : multiplier;
    }

    /// <summary>Returns a note if new layers are trained faster than the configured rate.</summary>
    internal static IReadOnlyList<string> Notes(TrainingPlan plan) =>
        plan.Model.RunsEncoders()
        && ParameterNames
            .Of(plan.Model)
            .Select(spec => spec.Name)
            .Select(MultipliersOf(plan))
            .Any(multiplier => multiplier > 1)
            ?
            [
                $"The learning rate applies to the pretrained model. The layers that are added to it use {NewLayerRate}.",
            ]
            : [];

    /// <summary>Returns whether a run computes a pretrained image or text model in every step.</summary>
    internal static bool AppliesTo(TrainingConfig config, ModelStart? start) =>
        start?.Graph?.Signature.Inputs.Any(input => input.Preprocessed)
        ?? config.Inputs.Any(input => EncoderTuning.IsNeeded(config, input));

    /// <summary>Returns the configuration with these defaults, and what was chosen.</summary>
    internal static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Decide(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        (config, var chosen, var rows) = GraphDefaults.ChooseRows(config, dataset, start);
        var choices = new TrainerChoices(config, chosen);
        var trainer = config.Trainer;
        var batchSize = choices.Choose(
            "batch_size",
            trainer.BatchSize,
            Math.Clamp(StepDefaults.BatchSize(rows), MinBatchSize, MaxBatchSize)
        );
        var epochs = Math.Clamp(
            Steps / Math.Max(1, TrainingSteps.PerEpoch(rows, batchSize)),
            MinEpochs,
            MaxEpochs
        );
        trainer = trainer with
        {
            BatchSize = batchSize,
            EvaluationBatchSize = choices.Choose(
                "evaluation_batch_size",
                trainer.EvaluationBatchSize,
                batchSize
            ),
            Epochs = choices.Choose("epochs", trainer.Epochs, (int)epochs),
            Optimizer = trainer.Optimizer with
            {
                LearningRate = choices.Choose(
                    "optimizer.learning_rate",
                    trainer.Optimizer.LearningRate,
                    RateOf(config, start)
                ),
            },
            GradientClipping = choices.Choose(
                "gradient_clipping",
                trainer.GradientClipping,
                new ClippingConfig { Norm = 1 },
                "{ norm: 1 }"
            ),
        };

        var warmup = (long)(WarmupFraction * TrainingSteps.Total(trainer, rows));
        var schedule = choices.Choose(
            "schedule",
            trainer.Schedule,
            new LearningRateScheduleConfig { Kind = ScheduleKind.Linear, WarmupSteps = warmup },
            $"{{ type: linear, warmup_steps: {warmup} }}"
        );
        return (
            config with
            {
                Trainer = trainer with { Schedule = schedule },
                Workers = GraphDefaults.WorkersOf(config, chosen),
            },
            chosen
        );
    }

    private static double RateOf(TrainingConfig config, ModelStart? start)
    {
        if (config.Lora is not null)
            return AdapterRate;
        if (start?.Graph is { } graph)
            return config.StartFrom?.Rates.GetValueOrDefault(LearningRateMultipliers.Trunk, 1) == 0
                ? NewLayerRate
                : RateOf(graph.Signature);

        return config
            .Inputs.Where(input => input.Encoder.Trainable)
            .Select(config.EncoderOf)
            .OfType<EncoderFile>()
            .Select(file => RateOf(file.Encoder.Signature))
            .Append(NewLayerRate)
            .Min();
    }

    private static double RateOf(ModelSignature model) =>
        Encoders.InputOf(model)?.Kind is ColumnKind.Text
        && Encoders.WidthOf(model) <= MaxNarrowWidth
            ? NarrowTextRate
            : EncoderRate;
}
