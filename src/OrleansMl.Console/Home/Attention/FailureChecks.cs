using OrleansMl.Console.Work;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Home.Attention;

/// <summary>Finds what has failed and was neither retried nor replaced by a later submission.</summary>
internal sealed class FailureChecks(
    ICatalog catalog,
    IProjects projects,
    WorkKinds kinds,
    TimeProvider time
)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    public async Task<IEnumerable<Concern>> FindRunsAsync(CancellationToken cancellationToken)
    {
        var runs = await FindFailedAsync<TrainingRunSummary>(
            CatalogKinds.TrainingRun,
            run => run.EndedAt,
            run => run.Model,
            cancellationToken
        );
        return runs.Select(run => new Concern(
            "bad",
            "Failed",
            $"Training run {run.Name} of model {run.Model} failed.",
            $"runs/{run.Id}"
        )
        {
            Detail = run.Error,
            At = run.EndedAt,
            Resource = run.Id.Value,
            Model = run.Model,
            LogHref = $"runs/{run.Id}#log",
            Retry = new RetryTarget(run.Id.Value, TaskKind: null),
        });
    }

    public async Task<IEnumerable<Concern>> FindTasksAsync(CancellationToken cancellationToken)
    {
        var tasks = await FindFailedAsync<WorkSummary>(
            CatalogKinds.Work,
            task => IsPartOfAnother(task) ? null : task.EndedAt,
            task =>
                $"{projects.OwnerOf(task.Id)} {task.Kind} {task.Subject?.Split('@')[0] ?? task.Id}",
            cancellationToken
        );
        return tasks.Select(task => new Concern(
            "bad",
            "Failed",
            $"The task “{kinds.Title(task.Kind, task.Subject)}” failed.",
            $"work/{task.Id}"
        )
        {
            Detail = task.Error,
            At = task.EndedAt,
            Resource = task.Id,
            LogHref = $"work/{task.Id}#output",
            Retry = new RetryTarget(task.Id, task.Kind),
        });
    }

    public async Task<IEnumerable<Concern>> FindFederatedJobsAsync(
        CancellationToken cancellationToken
    )
    {
        var jobs = await FindFailedAsync<FederatedJobSummary>(
            CatalogKinds.FederatedJob,
            job => job.EndedAt,
            job => job.Model,
            cancellationToken
        );
        return jobs.Select(job => new Concern(
            "bad",
            "Failed",
            $"Federated job {job.Name} failed.",
            $"federated/{job.Name}"
        )
        {
            Detail = job.Error,
            At = job.EndedAt,
            Resource = job.Name,
            Model = job.Model,
        });
    }

    public async Task<IEnumerable<Concern>> FindFlowsAsync(CancellationToken cancellationToken)
    {
        var flows = await catalog.FindAsync<FlowSummary>(
            CatalogKinds.Flow,
            "\"error\"",
            cancellationToken
        );
        List<Concern> found = [];
        foreach (var flow in flows)
        {
            if (flow.LastFiring is { Outcome: FiringOutcome.Failed } firing)
                found.Add(Describe(flow, firing, "could not start"));
            else if (
                flow.LastFiring is { Succeeded: false, Job: { } run } failed
                && await IsFailedAsync(run)
            )
                found.Add(
                    Describe(flow, failed, "failed") with
                    {
                        LogHref = $"work/{run}#output",
                        Retry = new RetryTarget(run, FlowRunDocument.Kind),
                    }
                );
        }
        return found;

        // The flow still lists a run as failed while it is retried, and also if it was cancelled.
        async Task<bool> IsFailedAsync(string run)
        {
            var query = new CatalogQuery(
                CatalogKinds.Work,
                [nameof(WorkPhase.Failed)],
                run,
                Limit: 1_000
            );
            return (await catalog.ListAsync(query, cancellationToken)).Any(row => row.Key == run);
        }
    }

    private static Concern Describe(FlowSummary flow, ScheduleFiring firing, string outcome) =>
        new("bad", "Failed", $"The latest run of flow {flow.Name} {outcome}.", $"flows/{flow.Name}")
        {
            Detail = firing.Error,
            At = firing.At,
            Resource = flow.Name,
        };

    // A flow, search or screening reports the failures of its own tasks.
    private bool IsPartOfAnother(WorkSummary task) =>
        kinds.TraitsOf(task.Kind).IsPart
        || task.SubmittedBy.Split('/') is ["flow" or "search" or "screen", _];

    /// <summary>Returns the recent failures that are the latest submission for their subject.</summary>
    /// <param name="kind">The catalog's kind.</param>
    /// <param name="failedAt">Returns when an item failed; null leaves it out.</param>
    /// <param name="subjectOf">Returns a key that an item shares with those that would replace it.</param>
    private async Task<IEnumerable<T>> FindFailedAsync<T>(
        string kind,
        Func<T, DateTimeOffset?> failedAt,
        Func<T, string> subjectOf,
        CancellationToken cancellationToken
    )
    {
        var since = time.GetUtcNow() - MaxAge;
        Dictionary<string, (T Item, DateTimeOffset SubmittedAt)> failed = [];
        await foreach (var row in catalog.ScanAsync(kind, ["Failed"], cancellationToken))
        {
            // Long tasks fail well after their submission, by which the rows are sorted.
            if (row.CreatedAt < since - MaxAge)
                break;

            var item = CatalogScan.Parse<T>(row);
            if (failedAt(item) > since)
                failed.TryAdd(subjectOf(item), (item, row.CreatedAt));
        }
        if (failed.Count == 0)
            return [];

        var oldest = failed.Values.Min(failure => failure.SubmittedAt);
        await foreach (
            var row in catalog.ScanAsync(
                kind,
                ["Queued", "Running", "Registering", "Succeeded"],
                cancellationToken
            )
        )
        {
            if (row.CreatedAt <= oldest || failed.Count == 0)
                break;

            var subject = subjectOf(CatalogScan.Parse<T>(row));
            if (failed.TryGetValue(subject, out var failure) && row.CreatedAt > failure.SubmittedAt)
                failed.Remove(subject);
        }
        return failed.Values.Select(failure => failure.Item);
    }
}
