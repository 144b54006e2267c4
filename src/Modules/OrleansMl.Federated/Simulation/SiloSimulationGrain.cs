using System.Text.Json;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Simulation;

/// <summary>Forwards simulated devices to the slots of the silo named by its key.</summary>
[GrainType("silo-simulation")]
[Immovable]
[Reentrant]
[OnNamedSilo]
internal sealed class SiloSimulationGrain(LocalSimulationSlots slots, TimeProvider time)
    : Grain,
        ISiloSimulationGrain
{
    public async Task<string?> RunDeviceAsync(
        string task,
        string assignment,
        CancellationToken cancellationToken
    )
    {
        var device = slots.RunAsync(
            task,
            JsonSerializer.Deserialize<DeviceAssignment>(assignment, ContractsJson.Options)!
        );
        return await TimedWait.ForAsync(device, LongPoll.Longest, time, cancellationToken)
            ? JsonSerializer.Serialize(await device, ContractsJson.Options)
            : null;
    }
}
