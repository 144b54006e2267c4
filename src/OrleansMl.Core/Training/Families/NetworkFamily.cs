using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Families;

/// <inheritdoc cref="ModelFamily.Network"/>
internal sealed class NetworkFamily : ModelFamily
{
    public override FamilyTraits Traits { get; } =
        new()
        {
            Description = "a network that is trained by gradient descent",
            NeedsTorch = true,
            TakesGradientSteps = true,
            HasGradients = true,
            ReadsSparseRows = true,
        };

    internal override string? SelectingKey => null;

    internal override IReadOnlyList<(string Key, object Value)> ListSettings(
        TrainingConfig config
    ) =>
        [
            ("trainer.optimizer.type", $"{config.Trainer.Optimizer.Kind}".ToLowerInvariant()),
            ("trainer.optimizer.learning_rate", config.Trainer.Optimizer.LearningRate),
            ("trainer.batch_size", config.Trainer.BatchSize),
            ("trainer.seed", config.Trainer.Seed),
        ];

    internal override void CheckSettings(
        TrainingConfig config,
        PlannedColumns columns,
        PlanReading reading
    )
    {
        if (config.Online is not null)
            return;

        var trainer = config.Trainer;
        var steps = TrainingSteps.Total(trainer, columns.TrainRows);
        if (steps == 0)
        {
            reading.ReportKey(
                "trainer",
                "batch_size",
                $"{columns.Dataset} has only {columns.TrainRows} training row; set batch_size: 1 to train on it."
            );
        }
        else if (trainer.Schedule.WarmupSteps >= steps && trainer.Schedule.WarmupSteps > 0)
        {
            reading.ReportKey(
                "trainer.schedule",
                "warmup_steps",
                $"expected fewer than {steps:N0} warm-up steps, got {trainer.Schedule.WarmupSteps:N0}. Training on {columns.TrainRows:N0} rows takes only {steps:N0} steps, so the learning rate would never reach its peak."
            );
        }
        if (trainer.EarlyStopping is not null && columns.ValidationRows == 0)
        {
            reading.ReportKey(
                "trainer",
                "early_stopping",
                $"{columns.Dataset} has no validation rows for early stopping; import the dataset with a validation fraction, or remove early_stopping."
            );
        }
    }
}
