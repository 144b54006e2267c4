using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// The cluster's single pool of compute slots, together with the queue of runs that wait for a slot. The pool's grain key is the constant
/// <see cref="Key"/>.
/// </summary>
[Alias("oml.ITrainingPoolGrain")]
[ClientAccess(Permission.None)]
[GrainResource(AccessTarget.Filtered)]
public interface ITrainingPoolGrain : IGrainWithStringKey
{
    /// <summary>The pool's key.</summary>
    public const string Key = "default";

    /// <summary>
    /// Queues a run, and returns after the queue has been stored durably. A run that is already queued or already has a compute slot is
    /// left unchanged.
    /// </summary>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Enqueue")]
    Task EnqueueAsync(
        TrainingRunId run,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels,
        CancellationToken cancellationToken
    );

    /// <summary>Removes a run from the queue, and releases the run's compute slot if it has one.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Remove")]
    Task RemoveAsync(TrainingRunId run, CancellationToken cancellationToken);

    /// <summary>Returns the run's position in the queue, where 1 is next; null if it is not queued.</summary>
    [ClientAccess(Permission.Read)]
    [GrainResource(AccessTarget.Checked)]
    [Alias("GetPosition")]
    Task<int?> GetPositionAsync(TrainingRunId run, CancellationToken cancellationToken);

    /// <summary>Receives the heartbeat that each training silo sends every few seconds.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("ReportSlots")]
    Task ReportSlotsAsync(SiloSlotsReport report, CancellationToken cancellationToken);

    /// <summary>Returns the slots and the queue.</summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("Get")]
    Task<TrainingPoolSnapshot> GetAsync(CancellationToken cancellationToken);
}
