using System.Text.Json;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Code.Running;
using OrleansMl.Contracts;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Code.Groups;

/// <summary>Forwards calls to the services that run code on the silo named by its key.</summary>
[GrainType("silo-code")]
[Immovable]
[Reentrant]
[OnNamedSilo]
internal sealed class SiloCodeGrain(LiveLogs logs, GuestWorkers guests) : Grain, ISiloCodeGrain
{
    public Task<WorkerUpdate?> ReadLogAsync(
        string task,
        int attempt,
        int offset,
        bool wait,
        CancellationToken cancellationToken
    ) => logs.ReadAsync(task, attempt, offset, wait, cancellationToken);

    public Task StartWorkersAsync(string launch, CancellationToken cancellationToken)
    {
        guests.Start(
            JsonSerializer.Deserialize<CodeLaunch>(launch, ContractsJson.Options)!,
            this.GetPrimaryKeyString()
        );
        return Task.CompletedTask;
    }

    public Task<WorkerUpdate?> FollowWorkersAsync(
        string task,
        int attempt,
        int offset,
        CancellationToken cancellationToken
    ) => guests.FollowAsync(task, attempt, offset, cancellationToken);

    public Task StopWorkersAsync(string task, int attempt, CancellationToken cancellationToken)
    {
        guests.Stop(task, attempt);
        return Task.CompletedTask;
    }
}
