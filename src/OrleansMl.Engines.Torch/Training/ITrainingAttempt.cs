using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>One attempt at a training, whatever learns.</summary>
internal interface ITrainingAttempt : IDisposable
{
    /// <summary>Steps done and to do.</summary>
    TrainingProgress Progress { get; }

    /// <summary>Seconds of training, earlier attempts included.</summary>
    double Seconds { get; }

    /// <summary>What the person who asked should hear of the course of the training.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>The model's plan. After <see cref="Evaluate"/> its decision thresholds are tuned.</summary>
    ModelPlan Model { get; }

    /// <summary>Trains to the end; false when it stopped after a checkpoint.</summary>
    /// <exception cref="OperationCanceledException">The observer asked to stop.</exception>
    bool Run();

    /// <summary>Scores the model on every split that has rows.</summary>
    IReadOnlyList<Evaluation> Evaluate();

    /// <summary>Writes the model.</summary>
    void Write(ModelFiles files);
}
