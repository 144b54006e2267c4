using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Simulation;

/// <summary>Silo to worker: run a device's task, from the download of the weights to the upload of the update.</summary>
/// <param name="Device">The device's zero-based number in the simulation.</param>
/// <param name="Identity">Its number and token in the cluster.</param>
/// <param name="Task">The task that it was given.</param>
/// <param name="StatePath">The file with what the device kept from earlier rounds, or null.</param>
/// <param name="WeightsPath">The round's weights, for a repeated task whose round may have closed; otherwise null.</param>
public sealed record DeviceRequested(
    int Device,
    DeviceRegistered Identity,
    CheckInResponse Task,
    string? StatePath,
    string? WeightsPath
) : JobMessage;
