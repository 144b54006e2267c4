using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Distributed;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>One training attempt, for any model type.</summary>
internal interface ITrainingAttempt : IDisposable
{
    /// <summary>Steps done and to do.</summary>
    TrainingProgress Progress { get; }

    /// <summary>Seconds of training, earlier attempts included.</summary>
    double Seconds { get; }

    /// <summary>Notes for the user about how training went.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>The warnings of a task that has its own checks; otherwise null.</summary>
    IReadOnlyList<TrainingWarning>? Warnings => null;

    /// <summary>The model's plan. After <see cref="Evaluate"/> its decision thresholds are tuned.</summary>
    ModelPlan Model { get; }

    /// <summary>Whether it ended where the job asked it to pause, with the scores so far.</summary>
    bool IsPaused => false;

    /// <summary>Whether the table is small enough for each core to fit a model of its own.</summary>
    bool FitsInParallel => false;

    /// <summary>The mean number of trees or epochs that early stopping chose on the folds; 0 if there is none.</summary>
    double Length => 0;

    /// <summary>The metrics of each fold scored so far.</summary>
    IReadOnlyList<IReadOnlyDictionary<string, double>> FoldScores => [];

    /// <summary>Trains on a shard of the rows, in the rounds that another slot leads.</summary>
    void Follow(ITrainingRounds rounds) =>
        throw new NotSupportedException($"{GetType().Name} trains on one slot only.");

    /// <summary>Trains to the end; false when it stopped after a checkpoint.</summary>
    /// <exception cref="OperationCanceledException">The observer asked to stop.</exception>
    bool Run();

    /// <summary>Scores the model on every split that has rows.</summary>
    IReadOnlyList<Evaluation> Evaluate();

    void Write(ModelFiles files);
}
