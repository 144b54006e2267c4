using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training;

/// <summary>Manages the worker process of each of this silo's compute slots and reports to the runs.</summary>
public interface IWorkerSupervisor
{
    /// <summary>The slots and what they work on.</summary>
    IReadOnlyList<SlotReport> Slots { get; }

    /// <summary>Starts an attempt and returns immediately. Idempotent per attempt.</summary>
    /// <exception cref="Contracts.ConflictException">The slot works on another attempt.</exception>
    /// <exception cref="Contracts.NotFoundException">This silo has no such slot.</exception>
    void Start(string slot, AttemptAssignment assignment);

    /// <summary>Stops an attempt's worker if it is running.</summary>
    Task StopAsync(
        string slot,
        TrainingRunId run,
        int attempt,
        CancellationToken cancellationToken
    );
}
