namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Whether simulated devices sleep between their check-ins.</summary>
public enum SimulationPacing
{
    /// <summary>Each device sleeps for as long as the cluster tells it to.</summary>
    Obey = 0,

    /// <summary>Devices take their turns in a seeded order, without the waits between them.</summary>
    Skip = 1,
}
