using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Training;

/// <summary>A compute slot, keyed by its id (<c>silo-1/cpu:0</c>). The grain is activated only on that silo.</summary>
[Alias("oml.IComputeSlotGrain")]
[ClientAccess(Permission.None)]
public interface IComputeSlotGrain : IGrainWithStringKey
{
    /// <summary>Starts the attempt and returns immediately; the silo's supervisor reports to the run.</summary>
    /// <exception cref="ConflictException">The slot is running another attempt.</exception>
    [Alias("Start")]
    Task StartAsync(AttemptAssignment assignment, CancellationToken cancellationToken);

    /// <summary>Stops the attempt if the slot is currently running it.</summary>
    [Alias("Stop")]
    Task StopAsync(TrainingRunId run, int attempt, CancellationToken cancellationToken);
}
