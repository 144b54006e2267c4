using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Text;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Families;

/// <summary>A family with the <c>newton</c> optimizer, whose only hyperparameter is an L2 penalty.</summary>
internal abstract class SolvedFamily : ModelFamily
{
    internal override IReadOnlyList<(string Key, object Value)> ListSettings(
        TrainingConfig config
    ) =>
        [
            (
                "trainer.optimizer.penalty",
                TextDefaults.HasVocabulary(config)
                    ? "cross-validated"
                    : config.Trainer.Optimizer.Penalty
            ),
        ];

    internal override void CheckSettings(
        TrainingConfig config,
        PlannedColumns columns,
        PlanReading reading
    )
    {
        if (config.Workers is not null || config.Online is not null)
            reading.ReportKey(
                "",
                config.Online is null ? "workers" : "online",
                "this setting cannot be combined with the newton optimizer, which fits all rows at once on one slot; remove the setting, or use adam."
            );
        if (
            !(
                config.IsUpdate
                    ? SolverDefaults.HasLinearScores(config)
                    : SolverDefaults.IsLinear(config)
            )
        )
            reading.ReportKey(
                "trainer.optimizer",
                "type",
                "the newton optimizer supports only linear and logistic models; use adam. A supported model has passthrough or one_hot inputs, no hidden layers, and a mean_squared, poisson, tweedie or cross-entropy loss."
            );
    }
}
