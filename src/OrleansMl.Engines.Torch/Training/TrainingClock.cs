namespace OrleansMl.Engines.Torch.Training;

/// <summary>Measures a run's duration and an attempt's throughput.</summary>
internal sealed class TrainingClock(TimeProvider time, double secondsBefore)
{
    private readonly long _start = time.GetTimestamp();
    private double _pausedSeconds;
    private long _examples;

    /// <summary>Seconds of training, earlier attempts included.</summary>
    public double Seconds => secondsBefore + AttemptSeconds;

    /// <summary>This attempt's training throughput, excluding evaluation and checkpoints.</summary>
    public double ExamplesPerSecond
    {
        get
        {
            var seconds = AttemptSeconds - _pausedSeconds;
            return seconds > 0 ? _examples / seconds : 0;
        }
    }

    private double AttemptSeconds => time.GetElapsedTime(_start).TotalSeconds;

    /// <summary>Counts a step's examples.</summary>
    public void Count(int examples) => _examples += examples;

    /// <summary>Runs an action that is excluded from the throughput.</summary>
    public T Pause<T>(Func<T> other)
    {
        var start = time.GetTimestamp();
        try
        {
            return other();
        }
        finally
        {
            _pausedSeconds += time.GetElapsedTime(start).TotalSeconds;
        }
    }
}
