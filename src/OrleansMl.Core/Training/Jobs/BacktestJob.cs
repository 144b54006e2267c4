namespace OrleansMl.Core.Training.Jobs;

/// <summary>Replays a table through continuous training. Its progress counts the predicted rows as steps.</summary>
public sealed record BacktestJob : WorkerJob, IProduces<BacktestOutcome>
{
    /// <summary>The first training as a run would get it, but with the whole table. Its features are already joined.</summary>
    public required TrainingJob Training { get; init; }

    public required BacktestSettings Settings { get; init; }
}
