using OrleansMl.Core.Security;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Federated.Simulation;

/// <summary>The document of a task that holds one compute slot for a simulation, and can run any of its devices.</summary>
/// <param name="Parent">The simulation's task.</param>
/// <param name="Simulation">Its document.</param>
/// <param name="Downloader">The cluster's number for the device that downloads the model.</param>
/// <param name="LabelSet">That device's label set.</param>
internal sealed record SimulationSlotTask(
    string Parent,
    SimulationTask Simulation,
    long Downloader,
    int LabelSet
) : IUsesResources
{
    public const string Kind = "simulate-slot";

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() => Simulation.GetUses();
}
