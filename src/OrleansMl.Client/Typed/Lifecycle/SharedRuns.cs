using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Starts runs that other silos may be starting at the same time.</summary>
internal static class SharedRuns
{
    /// <summary>Makes a call that submits or resumes a run. If another caller was first, returns that caller's run.</summary>
    public static async Task<TrainingRunSnapshot> StartOrJoinAsync(
        this IClusterCalls cluster,
        string id,
        Func<Task<TrainingRunSnapshot>> start,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await start();
        }
        catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.Conflict)
        {
            if (
                await cluster.FindRunAsync(id, cancellationToken) is
                { Phase: not (TrainingRunPhase.Failed or TrainingRunPhase.Cancelled) } run
            )
                return run;
            throw;
        }
    }
}
