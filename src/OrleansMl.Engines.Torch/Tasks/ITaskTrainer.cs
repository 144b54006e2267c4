using OrleansMl.Contracts;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tasks;

/// <summary>Trains the models of a task whose prediction is not the output of a model family.</summary>
internal interface ITaskTrainer
{
    /// <summary>Creates an attempt, which may already load and check its rows.</summary>
    /// <exception cref="InvalidInputException">The rows do not suit the task.</exception>
    static abstract ITrainingAttempt Create(
        AttemptContext context,
        TrainingPlan plan,
        CheckedTables tables
    );
}
