using System.Text.Json.Serialization;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>The local training that a device performs in a round. Specify either epochs or steps.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LocalWork")]
public sealed record LocalWork
{
    /// <summary>The number of passes over the local examples, 1 or more. Null if <see cref="Steps"/> is set.</summary>
    [Id(0)]
    [Key(
        "The number of passes that a device makes over its examples in each round.",
        Unset = "1, unless steps are given"
    )]
    [Range(1, 10_000)]
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public int? Epochs { get; init; } = 1;

    /// <summary>The number of optimizer steps, 1 or more. The value is null if <see cref="Epochs"/> sets the amount of training instead.</summary>
    [Id(1)]
    [Key(
        "The number of optimizer steps per round, as an alternative to 'epochs'.",
        Unset = "by epochs"
    )]
    [Range(1, 1_000_000)]
    public int? Steps { get; init; }

    /// <summary>The number of examples per optimizer step, or 0 to use all local examples in every step (FedSGD).</summary>
    [Id(2)]
    [Key("Number of examples per step. Set to 0 to use the full batch (FedSGD).")]
    [Range(0, 1_000_000)]
    public int Batch { get; init; } = 32;

    /// <summary>The learning rate of the first round, above 0.</summary>
    [Id(3)]
    [Key("The devices' learning rate in the first round.")]
    [Range(0, 1_000, Above = true)]
    public double LearningRate { get; init; } = 0.1;

    /// <summary>The factor by which the learning rate is multiplied after each round.</summary>
    [Id(4)]
    [Key("The factor by which the learning rate is multiplied after each round.")]
    [Range(0, 1, Above = true)]
    public double Decay { get; init; } = 1;

    /// <summary>
    /// Limits the influence of devices with a lot of data. Each update is weighted by its device's number of examples, up to this limit.
    /// </summary>
    [Id(5)]
    [Key(
        "Limits the influence of devices with a lot of data. Each update is weighted by its device's number of examples, up to this limit."
    )]
    [Range(1, 1_000_000_000)]
    public int MaxExamples { get; init; } = 10_000;

    /// <summary>
    /// The weight μ of FedProx's proximal term, or 0 to disable the term. The proximal term pulls a device's weights towards the weights
    /// that the round started from.
    /// </summary>
    [Id(6)]
    public double Proximal { get; init; }
}
