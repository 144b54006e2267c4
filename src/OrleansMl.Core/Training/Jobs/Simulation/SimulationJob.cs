using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Training.Jobs.Simulation;

/// <summary>Loads a federated job's model and a simulation's examples. It then runs any <see cref="DeviceRequested"/> until it loses the gateways or is killed.</summary>
public sealed record SimulationJob : DatasetJob, IProduces<SimulationOutcome>
{
    /// <summary>The simulation's document.</summary>
    public required string Simulation { get; init; }

    /// <summary>The federated job's name.</summary>
    public required string Job { get; init; }

    /// <summary>The signature of the federated job's start version, if it has one.</summary>
    public ModelSignature? Signature { get; init; }

    /// <summary>The gateways that the devices call.</summary>
    public required IReadOnlyList<Uri> Gateways { get; init; }

    /// <summary>The device that downloads the model for all.</summary>
    public required DeviceRegistered Downloader { get; init; }
}
