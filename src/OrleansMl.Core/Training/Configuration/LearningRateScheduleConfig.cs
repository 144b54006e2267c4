using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>The learning rate's schedule.</summary>
public sealed record LearningRateScheduleConfig
{
    /// <summary>The schedule type.</summary>
    [Key("The learning rate schedule after the warm-up.", Name = "type")]
    public ScheduleKind Kind { get; init; }

    /// <summary>Steps of a linear rise from 0 to the peak.</summary>
    [Key(
        "Number of warm-up steps, during which the learning rate rises linearly from 0 to its peak."
    )]
    [Range(0, 1_000_000_000)]
    public long WarmupSteps { get; init; }

    /// <summary>Linear and Cosine: the final rate as a fraction of the peak.</summary>
    [Key(
        "The final learning rate, as a fraction of the peak learning rate.",
        For = "linear cosine"
    )]
    [Range(0, 1)]
    public double FinalFraction { get; init; }

    /// <summary>Step: the number of epochs between decays.</summary>
    [Key("Number of epochs between learning rate reductions.", For = "step")]
    [Range(1, 10_000)]
    public int StepEpochs { get; init; } = 1;

    /// <summary>Step and Exponential: the decay factor.</summary>
    [Key(
        "The factor by which the learning rate is multiplied. The 'exponential' schedule applies it every epoch. The 'step' schedule applies it at the interval set by 'step_epochs'.",
        For = "step exponential"
    )]
    [Range(0, 1, Above = true)]
    public double Gamma { get; init; } = 0.1;
}
