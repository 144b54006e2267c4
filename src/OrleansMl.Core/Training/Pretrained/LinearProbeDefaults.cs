using System.Globalization;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Families;

namespace OrleansMl.Core.Training.Pretrained;

/// <summary>Makes gradient descent on frozen embeddings approach the regularized solution that Newton's method finds on smaller datasets.</summary>
internal static class LinearProbeDefaults
{
    private const string DecayKey = "trainer.optimizer.weight_decay";
    private const string ScheduleKey = "trainer.schedule.type";

    /// <summary>Adds an L2 penalty and a decaying learning rate to a linear model, unless its configuration sets the optimizer or the schedule.</summary>
    public static (TrainingConfig, IReadOnlyList<ChosenKey>) Apply(
        TrainingConfig config,
        IReadOnlyList<ChosenKey> chosen,
        long rows
    )
    {
        var isProbe =
            config.EncoderReferences.Any()
            && !config.TrainsEncoders
            && SolverDefaults.IsLinear(config);
        if (
            !isProbe
            || rows == 0
            || config.HasKey("trainer.optimizer")
            || config.HasKey("trainer.schedule")
        )
            return (config, chosen);

        // The penalty is relative to the sum of the rows' losses, but weight decay is relative to their mean.
        var trainer = config.Trainer;
        var decay = Math.Round(trainer.Optimizer.Penalty / rows, 8);
        trainer = trainer with
        {
            Optimizer = trainer.Optimizer with { WeightDecay = decay },
            Schedule = trainer.Schedule with { Kind = ScheduleKind.Cosine },
        };
        return (
            config with
            {
                Trainer = trainer,
            },
            [
                .. chosen,
                new(DecayKey, decay.ToString("0.########", CultureInfo.InvariantCulture)),
                new(ScheduleKey, "cosine"),
            ]
        );
    }
}
