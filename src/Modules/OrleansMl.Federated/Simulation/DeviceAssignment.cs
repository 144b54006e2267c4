using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Simulation;

/// <summary>A simulated device's task, with all that a slot needs to run it.</summary>
/// <param name="Device">The device's zero-based number in the simulation.</param>
/// <param name="Identity">Its number and token in the cluster.</param>
/// <param name="Task">The task.</param>
/// <param name="State">What the device kept from earlier rounds, such as control variates.</param>
/// <param name="IsRepeated">Whether a lost slot may already have sent this update.</param>
internal sealed record DeviceAssignment(
    int Device,
    DeviceRegistered Identity,
    CheckInResponse Task,
    ArtifactId? State,
    bool IsRepeated
);
