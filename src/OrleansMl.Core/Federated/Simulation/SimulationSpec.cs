using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Federated.Configuration;

namespace OrleansMl.Core.Federated.Simulation;

/// <summary>Devices that don't exist, for a federated job that does.</summary>
public sealed record SimulationSpec
{
    /// <summary>The file with the job's configuration, beside the simulation's; null: the job runs already, see <see cref="Running"/>.</summary>
    [Key(
        "The configuration of the job to submit.",
        Unset = "the simulation uses the existing job named in the key 'running'"
    )]
    [Text(SimulationData.File, SimulationData.FileLength)]
    public string? Job { get; init; }

    /// <summary>The name of a running job to take part in.</summary>
    [Key(
        "The name of a job that is already running.",
        Unset = "the simulation submits a new job from the configuration in 'job'"
    )]
    [Text("a job's name", 100)]
    public string? Running { get; init; }

    /// <summary>The examples that are dealt out.</summary>
    [Key("The training examples for the simulated devices.")]
    public required SimulationData Data { get; init; }

    /// <summary>How they are dealt.</summary>
    [Key("How the examples are partitioned across devices.")]
    public SimulationPartition Partition { get; init; } = new();

    /// <summary>Devices.</summary>
    [Key("Number of devices.")]
    [Range(1, 20_000)]
    public int Devices { get; init; } = 100;

    /// <summary>What all of them say they are.</summary>
    [Key("Metadata labels that every simulated device reports to the server.", Unset = "none")]
    [Count(1, 32, Keys = "labels")]
    [Text("a label's value", 200)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The chance that a device is there when its turn comes, over 0 to 1.</summary>
    [Key("Probability that a device is online when it is due to check in.")]
    [Range(0, 1, Above = true)]
    public double Availability { get; init; } = 1;

    /// <summary>The chance that a device that got work is never heard of again, 0 to below 1.</summary>
    [Key("Probability that a device drops out after receiving a task.")]
    [Range(0, 1, Below = true)]
    public double DropOut { get; init; }

    /// <summary>What some of them do wrong.</summary>
    [Key("The attack that malicious devices perform.", As = typeof(AttackContent))]
    public SimulationAttack Attack { get; init; } = new();

    /// <summary>Of everything that is drawn.</summary>
    [Key("Seed for all random sampling.")]
    [Range(0, FederatedContent.MostSeed)]
    public long Seed { get; init; } = 1;
}
