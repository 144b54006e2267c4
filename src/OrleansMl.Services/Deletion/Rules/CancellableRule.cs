using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Deletion.Rules;

/// <summary>The rule of a kind that runs. A forced deletion cancels the resource and waits until it has ended.</summary>
internal abstract class CancellableRule<TGrain>(
    string kind,
    IGrainFactory grains,
    TimeProvider time
) : GrainRule<TGrain>(kind, grains)
    where TGrain : IGrainWithStringKey
{
    private static readonly TimeSpan CancelTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);

    public override async Task TrashAsync(
        ResourceRef resource,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        try
        {
            // After the timeout, the grain rejects the deletion.
            while (
                force
                && await CancelAsync(GrainOf(resource), cancellationToken) is null
                && time.GetElapsedTime(started) < CancelTimeout
            )
                await Task.Delay(PollPeriod, time, cancellationToken);
        }
        catch (NotFoundException)
        {
            // It expired after the deletion was planned.
            return;
        }

        await base.TrashAsync(resource, force, by, cancellationToken);
    }

    /// <summary>Requests the cancellation, and returns the time at which the resource ended; null if it is still running.</summary>
    protected abstract Task<DateTimeOffset?> CancelAsync(
        TGrain grain,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the resource's own execution, and the running task that started it and will read its result.</summary>
    protected static async Task<List<Dependent>> FindActiveAsync(
        ResourceRef resource,
        string submitter,
        DateTimeOffset? endedAt,
        ClusterScan scan
    )
    {
        var parents = (await scan.ReadActiveAsync<WorkSummary>(CatalogKinds.Work)).Where(task =>
            IsChild(resource.Name, submitter, task.Id, task.Kind)
        );
        List<Dependent> active =
        [
            .. parents.Select(task => new Dependent(new ResourceRef(DeletionKinds.Task, task.Id))),
        ];
        if (endedAt is null)
            active.Add(new($"the unfinished execution of {resource}"));

        return active;
    }

    /// <summary>Checks whether a task started a run, job or other task. The IDs of a flow run's steps begin with its own.</summary>
    protected static bool IsChild(string id, string submitter, string parent, string parentKind) =>
        parentKind == FlowRunDocument.Kind
            ? id != parent && id.StartsWith(parent, StringComparison.Ordinal)
            : submitter.EndsWith(parent, StringComparison.Ordinal)
                && submitter[..^parent.Length] is "search/" or "report/" or "screen/";
}
