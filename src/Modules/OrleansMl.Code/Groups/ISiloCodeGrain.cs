using OrleansMl.Code.Running;

namespace OrleansMl.Code.Groups;

/// <summary>The code that runs on one silo. Keyed by the silo's name and always placed on that silo.</summary>
[Alias("oml.ISiloCodeGrain")]
internal interface ISiloCodeGrain : IGrainWithStringKey
{
    /// <summary>Reads the output of an attempt whose rank 0 runs here, optionally waiting a few seconds for it; returns null if the attempt is not here.</summary>
    [Alias("ReadLog")]
    Task<WorkerUpdate?> ReadLogAsync(
        string task,
        int attempt,
        int offset,
        bool wait,
        CancellationToken cancellationToken
    );

    /// <summary>Starts this silo's workers of an attempt whose rank 0 runs elsewhere.</summary>
    /// <param name="launch">A <see cref="CodeLaunch"/> as JSON.</param>
    [Alias("StartWorkers")]
    Task StartWorkersAsync(string launch, CancellationToken cancellationToken);

    /// <summary>Waits a few seconds for those workers' output or end. They are killed unless this is called regularly.</summary>
    [Alias("FollowWorkers")]
    Task<WorkerUpdate?> FollowWorkersAsync(
        string task,
        int attempt,
        int offset,
        CancellationToken cancellationToken
    );

    /// <summary>Asks those workers to stop.</summary>
    [Alias("StopWorkers")]
    Task StopWorkersAsync(string task, int attempt, CancellationToken cancellationToken);
}
