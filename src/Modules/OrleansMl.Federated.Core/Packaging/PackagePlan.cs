using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>What a job's devices train.</summary>
/// <param name="Training">The model, with its start version and encoders.</param>
/// <param name="Parameters">The names of the trained tensors.</param>
/// <param name="Statistics">The names of the running statistics that are part of the rounds' weights.</param>
/// <param name="UpdatesStatistics">Whether training uses each batch's statistics and updates those.</param>
public sealed record PackagePlan(
    TrainingPlan Training,
    IReadOnlyList<string> Parameters,
    IReadOnlyList<string> Statistics,
    bool UpdatesStatistics
)
{
    public ModelPlan Model => Training.Model;

    /// <summary>The start version.</summary>
    public ModelStart Start => Training.Continuation!.Start;

    /// <summary>Returns a parameter's learning rate multiplier.</summary>
    public float RateOf(string parameter) =>
        (float)Training.Continuation!.Rates.Of(parameter, epoch: 1);
}
