namespace OrleansMl.Federated.Core.Simulation;

/// <summary>The state of a cluster simulation just before it admits a round's first device.</summary>
/// <param name="Round">That round.</param>
/// <param name="Visits">How many check-ins of <see cref="SimulationOrder.Passes"/> came before it.</param>
/// <param name="Unfinished">The devices that were still working, by their earlier round.</param>
/// <param name="Participants">The devices that have completed a task, as <see cref="DeviceNumbers"/> packs them, counted from 1.</param>
public sealed record SimulationPosition(
    int Round,
    long Visits,
    IReadOnlyDictionary<int, int[]> Unfinished,
    ReadOnlyMemory<byte> Participants
);
