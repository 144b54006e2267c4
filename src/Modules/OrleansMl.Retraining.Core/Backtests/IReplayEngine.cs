using OrleansMl.Contracts.Models;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Trains and runs the models of a <see cref="LoopReplay"/>, and owns their files. Implemented by Engines.Torch.</summary>
public interface IReplayEngine
{
    /// <exception cref="Contracts.InvalidInputException">The configuration does not fit the dataset.</exception>
    TrainingPlan Plan(TrainingJob job);

    /// <summary>Trains on rows of <see cref="ReplayShards"/>.</summary>
    /// <exception cref="Contracts.InvalidInputException">The configuration does not fit the rows.</exception>
    TrainingOutcome Train(TrainingJob job);

    IInferenceSession Load(string path, ModelSignature signature);

    JudgedPredictions ReadJudged(string path);

    /// <summary>Writes the <see cref="JudgedPredictions.Model"/> of a file next to it, and returns its path.</summary>
    string ExtractJudgedModel(string path);

    /// <summary>Deletes the scratch directory of a training.</summary>
    void Delete(string directory);
}
