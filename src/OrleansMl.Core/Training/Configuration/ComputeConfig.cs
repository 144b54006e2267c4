using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Where to train.</summary>
public sealed record ComputeConfig
{
    /// <summary><c>cpu</c> or <c>cuda</c>.</summary>
    [Key("The accelerator that the compute slot must have.")]
    [Words("cpu", "cuda")]
    public string Accelerator { get; init; } = "cpu";

    /// <summary>Labels that the slot's silo must have.</summary>
    [Key("Labels that the slot's silo must have, with these values.")]
    [Count(1, 32, Keys = "label names")]
    [Text("a string of 1 to 200 characters", 200)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>Attempts that may fail before the run does.</summary>
    [Key(
        "Number of attempts that may fail before the run fails. Attempts whose silo died or left don't count."
    )]
    [Range(1, 100)]
    public int MaxAttempts { get; init; } = 3;
}
