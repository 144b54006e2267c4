using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Where to train.</summary>
public sealed record ComputeConfig
{
    /// <summary><c>auto</c>, <c>cpu</c> or <c>cuda</c>.</summary>
    [Key(
        "The kind of device to train on. With 'auto', a free GPU is used if there is one, and a CPU otherwise. Tree models and Newton's method always train on a CPU, and take a GPU slot only for frozen encoders."
    )]
    [Words("auto", "cpu", "cuda")]
    public string Accelerator { get; init; } = Accelerators.Auto;

    /// <summary>Labels that the slot's silo must have.</summary>
    [Key("Restricts the run to silos that have all of these labels with the given values.")]
    [Count(1, 32, Keys = "label names")]
    [Text("a string of 1 to 200 characters", 200)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The number of failed attempts after which the run fails.</summary>
    [Key(
        "The run fails after this many failed attempts. An attempt does not count if its silo crashed or left the cluster."
    )]
    [Range(1, 100)]
    public int MaxAttempts { get; init; } = 3;
}
