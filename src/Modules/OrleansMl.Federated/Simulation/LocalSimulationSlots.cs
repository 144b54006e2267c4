using System.Collections.Concurrent;
using OrleansMl.Contracts;

namespace OrleansMl.Federated.Simulation;

/// <summary>This silo's slots that accept simulated devices, by the ID of their task. Thread-safe.</summary>
internal sealed class LocalSimulationSlots
{
    private readonly ConcurrentDictionary<
        string,
        Func<DeviceAssignment, Task<AssignmentResult>>
    > _slots = new(StringComparer.Ordinal);

    public void Add(string task, Func<DeviceAssignment, Task<AssignmentResult>> run) =>
        _slots[task] = run;

    public void Remove(string task) => _slots.TryRemove(task, out _);

    /// <exception cref="UnavailableException">The task does not run on this silo.</exception>
    public Task<AssignmentResult> RunAsync(string task, DeviceAssignment assignment) =>
        _slots.TryGetValue(task, out var run)
            ? run(assignment)
            : throw new UnavailableException($"Task '{task}' no longer runs on this silo.");
}
