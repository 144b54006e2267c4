using OrleansMl.Core.Training;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Keeps a worker responsive and within its memory limit during long passes over the rows. Not thread-safe.</summary>
internal sealed class WorkerPulse(MemoryBudget budget, ITrainingObserver observer)
{
    private long _collectedAt = GC.GetTotalAllocatedBytes();

    /// <summary>Reports activity, honors a stop request and limits the garbage. Call this often.</summary>
    /// <exception cref="OperationCanceledException">The observer asked to stop.</exception>
    public void Beat()
    {
        observer.Stop.ThrowIfCancellationRequested();
        observer.OnActivity();

        // The collector does not see native memory, and would let the heap alone grow to the limit.
        if (GC.GetTotalAllocatedBytes() - _collectedAt < budget.GarbageBytes)
            return;
        GC.Collect();
        _collectedAt = GC.GetTotalAllocatedBytes();
    }
}
