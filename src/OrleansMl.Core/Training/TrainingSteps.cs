using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training;

/// <summary>How many optimizer steps a training takes.</summary>
public static class TrainingSteps
{
    /// <summary>Returns the steps per epoch. The last partial batch counts unless it has a single row, which gives batch normalization no variance.</summary>
    public static long PerEpoch(long rows, int batchSize)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(rows);
        ArgumentOutOfRangeException.ThrowIfLessThan(batchSize, 1);
        return (rows / batchSize) + (rows % batchSize > 1 ? 1 : 0);
    }

    /// <summary>Returns the steps of all epochs, capped at the configured maximum.</summary>
    public static long Total(TrainerConfig trainer, long rows)
    {
        ArgumentNullException.ThrowIfNull(trainer);
        var steps = checked(PerEpoch(rows, trainer.BatchSize) * trainer.Epochs);
        return Math.Min(steps, trainer.MaxSteps ?? long.MaxValue);
    }
}
