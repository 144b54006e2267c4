using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Simulation;

/// <summary>Worker to silo: a device has finished its task.</summary>
/// <param name="Device">The device's zero-based number in the simulation.</param>
/// <param name="Round">The task's round.</param>
/// <param name="Outcome">The result.</param>
/// <param name="StatePath">The file with what the device keeps for later rounds; null if that has not changed.</param>
/// <param name="Notes">All of the job's notes so far.</param>
public sealed record DeviceFinished(
    int Device,
    int Round,
    DeviceOutcome Outcome,
    string? StatePath,
    IReadOnlyList<string> Notes
) : JobMessage;
