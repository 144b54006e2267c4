namespace OrleansMl.Federated.Core;

/// <summary>The claims in a task name, which prove that a device was admitted to a round.</summary>
/// <param name="Round">The round whose plan and base the device got.</param>
/// <param name="Device">The device's number.</param>
public readonly record struct TaskClaims(
    string Job,
    int Round,
    int PlanRevision,
    long Device,
    DateTimeOffset Expires
);
