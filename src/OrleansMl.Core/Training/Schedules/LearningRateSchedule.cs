using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Schedules;

/// <summary>The learning rate: a pure function of the step, so that it needs no state in a checkpoint.</summary>
public static class LearningRateSchedule
{
    /// <param name="peak">The rate at the end of the warm-up.</param>
    /// <param name="step">The zero-based step.</param>
    /// <param name="length">The total and per-epoch step counts.</param>
    public static double At(
        LearningRateScheduleConfig schedule,
        double peak,
        long step,
        TrainingLength length
    )
    {
        ArgumentNullException.ThrowIfNull(schedule);
        ArgumentNullException.ThrowIfNull(length);
        if (step < schedule.WarmupSteps)
            return peak * (step + 1) / schedule.WarmupSteps;
        var epochsDone = step / length.StepsPerEpoch;
        return schedule.Kind switch
        {
            ScheduleKind.Constant => peak,
            ScheduleKind.Linear => peak
                * (1 - ((1 - schedule.FinalFraction) * FractionDone(schedule, step, length))),
            ScheduleKind.Cosine => peak
                * (
                    schedule.FinalFraction
                    + (
                        (1 - schedule.FinalFraction)
                        * 0.5
                        * (1 + Math.Cos(Math.PI * FractionDone(schedule, step, length)))
                    )
                ),
            ScheduleKind.Step => peak
                * Math.Pow(schedule.Gamma, epochsDone / Math.Max(1, schedule.StepEpochs)),
            ScheduleKind.Exponential => peak * Math.Pow(schedule.Gamma, epochsDone),
            _ => throw new ArgumentOutOfRangeException(
                nameof(schedule),
                schedule.Kind,
                "unknown schedule"
            ),
        };
    }

    /// <summary>Returns the progress after warm-up: 0 at the first step, 1 at the last.</summary>
    private static double FractionDone(
        LearningRateScheduleConfig schedule,
        long step,
        TrainingLength length
    )
    {
        var last = length.TotalSteps - 1 - schedule.WarmupSteps;
        return last <= 0 ? 1 : Math.Clamp((double)(step - schedule.WarmupSteps) / last, 0, 1);
    }
}
