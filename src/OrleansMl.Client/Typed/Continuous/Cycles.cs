using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Waits for the cycles of continuous training.</summary>
internal static class Cycles
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns a cycle's task once it has ended. The task does not exist while the cycle waits for an earlier one.</summary>
    public static async Task<WorkSnapshot> WaitForCycleAsync(
        this IClusterCalls cluster,
        string model,
        string run,
        CancellationToken cancellationToken
    )
    {
        // Once nothing runs, one more attempt tells a cycle that has just ended from one that was dropped.
        var isRunning = true;
        while (true)
        {
            try
            {
                return await cluster.WaitForTaskAsync(run, cancellationToken);
            }
            catch (OrleansMlException error)
                when (error.Code == OrleansMlErrorCodes.NotFound && isRunning)
            {
                await Task.Delay(CheckInterval, TimeProvider.System, cancellationToken);
                isRunning = (await cluster.GetRetrainingAsync(model, cancellationToken)).IsRunning;
            }
        }
    }
}
