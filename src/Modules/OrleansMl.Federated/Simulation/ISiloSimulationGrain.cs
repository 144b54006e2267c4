namespace OrleansMl.Federated.Simulation;

/// <summary>The simulations on one silo's compute slots. Keyed by the silo's name and always placed on that silo.</summary>
[Alias("oml.ISiloSimulationGrain")]
internal interface ISiloSimulationGrain : IGrainWithStringKey
{
    /// <summary>Starts a device's task unless the slot already has it, and waits some seconds for its end.</summary>
    /// <param name="task">The ID of a <see cref="SimulationSlotTask"/>.</param>
    /// <param name="assignment">A <see cref="DeviceAssignment"/> as JSON.</param>
    /// <returns>An <see cref="AssignmentResult"/> as JSON, or null if the device is still working.</returns>
    /// <exception cref="Contracts.UnavailableException">The task does not run on this silo.</exception>
    [Alias("RunDevice")]
    Task<string?> RunDeviceAsync(
        string task,
        string assignment,
        CancellationToken cancellationToken
    );
}
