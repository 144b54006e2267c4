using System.Text.Json;
using OrleansMl.Code.Running;
using OrleansMl.Contracts;

namespace OrleansMl.Code.Groups;

/// <summary>Starts and follows an attempt's workers on another silo.</summary>
internal sealed class RemoteWorkers(
    IGrainFactory grains,
    string silo,
    CodeLaunch launch,
    TimeProvider time
)
{
    private readonly ISiloCodeGrain _grain = grains.GetGrain<ISiloCodeGrain>(silo);

    /// <summary>Copies the workers' output to a log until they end. A silo that does not respond is reported as a loss.</summary>
    /// <param name="log">The attempt's log.</param>
    /// <param name="stop">Stops the workers; their end is still awaited.</param>
    public async Task<WorkerUpdate> RunAsync(CodeLog log, CancellationToken stop)
    {
        try
        {
            await Limit(
                _grain.StartWorkersAsync(
                    JsonSerializer.Serialize(launch, ContractsJson.Options),
                    CancellationToken.None
                )
            );
            return await FollowAsync(log, stop);
        }
        catch (Exception error)
        {
            return new WorkerUpdate("", 0)
            {
                Exit = new CodeExit
                {
                    Loss = $"The workers on silo {silo} were lost: {error.Message}",
                },
            };
        }
    }

    private async Task<WorkerUpdate> FollowAsync(CodeLog log, CancellationToken stop)
    {
        var offset = 0;
        var isStopping = false;
        while (true)
        {
            var next = _grain.FollowWorkersAsync(
                launch.Task,
                launch.Attempt,
                offset,
                CancellationToken.None
            );
            if (!isStopping)
                await Limit(next)
                    .WaitAsync(stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!isStopping && stop.IsCancellationRequested)
            {
                isStopping = true;
                await Limit(
                    _grain.StopWorkersAsync(launch.Task, launch.Attempt, CancellationToken.None)
                );
            }

            await Limit(next);
            var update = await next ?? throw new UnavailableException("The silo has restarted.");
            log.Write(update.Text);
            if (update.Exit is not null)
                return update;
            offset = update.Offset;
        }
    }

    private Task Limit(Task call) => call.WaitAsync(GuestWorkers.MaxSilence, time);
}
