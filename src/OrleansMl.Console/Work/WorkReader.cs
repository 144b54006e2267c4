using Orleans;
using OrleansMl.Console.Trust;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Console.Work;

/// <summary>Reads and changes tasks. Their pages require access to all models.</summary>
internal sealed class WorkReader(IGrainFactory grains, AccessPolicy policy)
{
    /// <summary>Returns a task.</summary>
    /// <exception cref="NotFoundException">No task has this ID.</exception>
    /// <exception cref="RequestException">The viewer may not see the task.</exception>
    public async Task<WorkSnapshot> FindAsync(
        Caller viewer,
        string id,
        CancellationToken cancellationToken
    )
    {
        policy.RequireRead(viewer, ResourceKind.Task, id, ClientScope.All);
        return await grains
                .GetGrain<IWorkGrain>(QueryReading.Name(id, "work"))
                .GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Task '{id}' was not found.");
    }

    /// <summary>Cancels or resumes it.</summary>
    public Task<WorkSnapshot> ChangeAsync(
        string id,
        WorkChange change,
        CancellationToken cancellationToken
    )
    {
        var work = grains.GetGrain<IWorkGrain>(id);
        return change is WorkChange.Resume
            ? work.ResumeAsync(cancellationToken)
            : work.CancelAsync(cancellationToken);
    }
}
