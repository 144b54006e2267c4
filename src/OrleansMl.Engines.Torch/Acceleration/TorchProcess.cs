using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Work;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>Gives LibTorch to one job at a time. Its random generator and threads are process-wide, so two jobs would not be reproducible.</summary>
internal static class TorchProcess
{
    private static int s_busy;

    /// <summary>Runs a job on the calling thread.</summary>
    /// <exception cref="ConflictException">Another job is running in this process.</exception>
    /// <exception cref="AcceleratorFailureException">The job's device is missing or failed.</exception>
    /// <exception cref="AcceleratorOutOfMemoryException">The model does not fit in the device's memory.</exception>
    public static T Run<T>(WorkerJob job, Func<T> run)
    {
        if (Interlocked.Exchange(ref s_busy, 1) == 1)
            throw new ConflictException("This process is already executing another job.");
        try
        {
            // Both torch and LightGBM bring OpenMP. Torch's must come first, even if only a later job of this process uses torch.
            TorchOpenMp.Load();
            return run();
        }
        catch (Exception e) when (AcceleratorErrors.IsAcceleratorError(e))
        {
            throw AcceleratorErrors.Translate(e, job.Device);
        }
        finally
        {
            Volatile.Write(ref s_busy, 0);
        }
    }
}
