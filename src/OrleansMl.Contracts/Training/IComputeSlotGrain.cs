using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// A compute slot, which executes one training attempt at a time. The grain key is the slot's ID, such as <c>silo-1/cpu:0</c>. A
/// slot's grain is activated only on the silo named in that ID.
/// </summary>
[Alias("oml.IComputeSlotGrain")]
[ClientAccess(Permission.None)]
internal interface IComputeSlotGrain : IGrainWithStringKey
{
    /// <summary>
    /// Starts a training attempt and returns immediately. The silo that executes the attempt reports its progress and result to the run's
    /// grain.
    /// </summary>
    /// <exception cref="ConflictException">The slot is running another attempt.</exception>
    [Alias("Start")]
    Task StartAsync(AttemptAssignment assignment, CancellationToken cancellationToken);

    /// <summary>Stops the attempt if the slot is currently running it.</summary>
    [Alias("Stop")]
    Task StopAsync(TrainingRunId run, int attempt, CancellationToken cancellationToken);
}
