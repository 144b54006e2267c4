using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Schedules;

/// <summary>A run's step counts, and the mapping from a step to its epoch and rows.</summary>
public sealed record TrainingLength
{
    /// <param name="rows">Training rows, 1 or more.</param>
    public TrainingLength(long rows, TrainerConfig trainer)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(rows, 1);
        ArgumentNullException.ThrowIfNull(trainer);
        BatchSize = trainer.BatchSize;
        Rows = rows;
        var (full, rest) = Math.DivRem(rows, trainer.BatchSize);
        // A batch of one row has no variance: batch normalization can't train on it.
        StepsPerEpoch = Math.Max(1, full + (rest > 1 ? 1 : 0));
        TotalSteps = Math.Min(StepsPerEpoch * trainer.Epochs, trainer.MaxSteps ?? long.MaxValue);
    }

    /// <summary>Training rows.</summary>
    public long Rows { get; }

    /// <summary>Rows of a full batch.</summary>
    public int BatchSize { get; }

    /// <summary>Steps of every epoch, 1 or more.</summary>
    public long StepsPerEpoch { get; }

    /// <summary>The total number of steps, barring early stopping.</summary>
    public long TotalSteps { get; }

    /// <summary>Returns the one-based epoch of a zero-based step.</summary>
    public int EpochOf(long step) => checked((int)(step / StepsPerEpoch)) + 1;

    /// <summary>A step's first row in its epoch's order and how many rows it takes.</summary>
    public (long Start, int Count) RowsOf(long step)
    {
        var start = step % StepsPerEpoch * BatchSize;
        return (start, (int)Math.Min(BatchSize, Rows - start));
    }
}
