using OrleansMl.Contracts.Work;
using OrleansMl.Core.Training.Jobs.Simulation;

namespace OrleansMl.Federated.Simulation;

/// <summary>The result of a <see cref="DeviceAssignment"/>.</summary>
/// <param name="Outcome">What became of the update.</param>
/// <param name="State">What the device keeps for later rounds; null if that has not changed.</param>
/// <param name="Notes">The slot's notes.</param>
internal sealed record AssignmentResult(
    DeviceOutcome Outcome,
    WorkFile? State,
    IReadOnlyList<string> Notes
);
