using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Console.Work;

/// <summary>Pieces of work. Their pages are for viewers of all models.</summary>
internal sealed class WorkReader(IGrainFactory grains)
{
    /// <summary>A piece of work.</summary>
    /// <exception cref="NotFoundException">There is none of this id.</exception>
    public async Task<WorkSnapshot> FindAsync(string id, CancellationToken cancellationToken) =>
        await grains.GetGrain<IWorkGrain>(QueryReading.Name(id, "work")).GetAsync(cancellationToken)
        ?? throw new NotFoundException($"Task '{id}' was not found.");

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
