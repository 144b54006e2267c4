using OrleansMl.Contracts.Documents;
using OrleansMl.Federated.Core.Configuration;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Defines simulated devices for a real federated job.</summary>
public sealed record SimulationSpec
{
    /// <summary>The job's configuration file, relative to the simulation's. Null to use the existing job in <see cref="Running"/>.</summary>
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

    /// <summary>The examples to distribute.</summary>
    [Key("The training examples for the simulated devices.")]
    public required SimulationData Data { get; init; }

    /// <summary>How the examples are partitioned.</summary>
    [Key("How the examples are partitioned across devices.")]
    public SimulationPartition Partition { get; init; } = new();

    /// <summary>The number of devices.</summary>
    [Key("Number of devices.")]
    [Range(1, 20_000)]
    public int Devices { get; init; } = 100;

    /// <summary>The labels that all devices report.</summary>
    [Key("Metadata labels that every simulated device reports to the server.", Unset = "none")]
    [Count(1, 32, Keys = "labels")]
    [Text("a label's value", 200)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The probability that a device is online for its turn, in (0, 1].</summary>
    [Key("Probability that a device is online when it is due to check in.")]
    [Range(0, 1, Above = true)]
    public double Availability { get; init; } = 1;

    /// <summary>The probability that a device abandons its task, in [0, 1).</summary>
    [Key("Probability that a device drops out after receiving a task.")]
    [Range(0, 1, Below = true)]
    public double DropOut { get; init; }

    /// <summary>Whether devices sleep between their check-ins.</summary>
    [Key(
        "With 'obey', devices sleep for as long as the cluster tells them to, as real ones do. With 'skip', they take their turns in a seeded order without waiting."
    )]
    public SimulationPacing Pacing { get; init; }

    /// <summary>The fraction of each device's examples that it evaluates on instead of training, in [0, 1).</summary>
    [Key(
        "The fraction of each device's examples that it holds out for 'evaluation.source: devices'."
    )]
    [Range(0, 1, Below = true)]
    public double HeldOut { get; init; }

    /// <summary>The attack that some devices perform.</summary>
    [Key("The attack that malicious devices perform.", As = typeof(AttackContent))]
    public SimulationAttack Attack { get; init; } = new();

    /// <summary>The compute slots that run the devices; null unless the document asks for them.</summary>
    [Key(
        "Runs the devices on the cluster's compute slots, as a task.",
        Unset = "the devices run in 'oml', unless it is given --cluster"
    )]
    public SimulationCompute? Compute { get; init; }

    /// <summary>The seed for all random choices.</summary>
    [Key("Seed for all random sampling.")]
    [Range(0, FederatedContent.MaxSeed)]
    public long Seed { get; init; } = 1;
}
