using Orleans;
using OrleansMl.Console.Federated;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Work;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Home;

/// <summary>Reads the training runs, tasks and jobs that have not ended.</summary>
internal sealed class WorkloadReader(
    IGrainFactory grains,
    ICatalog catalog,
    AccessPolicy policy,
    WorkKinds taskTypes,
    WorkReader tasks
)
{
    private const int MaxCounted = 499;

    // Of each kind, this many running and this many waiting ones are described, which may cost a grain call each.
    private const int MaxDescribed = 5;

    private static readonly string[] Active = ["Queued", "Preparing", "Running", "Registering"];

    public async Task<Workload> ReadAsync(Caller viewer, CancellationToken cancellationToken)
    {
        var names = policy.Visible(viewer.Grant, Permission.Read, kind: null);
        List<Workload> kinds =
        [
            await ReadKindAsync<TrainingRunSummary>(
                CatalogKinds.TrainingRun,
                run => run.Model,
                run => run.Phase is not TrainingRunPhase.Queued,
                run => DescribeAsync(run, cancellationToken)
            ),
            await ReadKindAsync<InferenceJobSummary>(
                CatalogKinds.InferenceJob,
                job => job.Model.Name,
                job => job.Phase is InferenceJobPhase.Running,
                job => Task.FromResult(Describe(job))
            ),
            await ReadKindAsync<FederatedJobSummary>(
                CatalogKinds.FederatedJob,
                job => job.Model,
                _ => true,
                job => Task.FromResult(Describe(job))
            ),
        ];
        if (viewer.Models.All)
            kinds.Add(
                await ReadKindAsync<WorkSummary>(
                    CatalogKinds.Work,
                    _ => "",
                    task => task.Phase is not WorkPhase.Queued,
                    async task => Describe(await tasks.DescribeAsync(task, cancellationToken))
                )
            );

        return new Workload(
            [
                .. kinds
                    .SelectMany(kind => kind.Items)
                    .OrderBy(item => !item.IsRunning)
                    .ThenBy(item => item.Since),
            ],
            kinds.Sum(kind => kind.Running),
            kinds.Sum(kind => kind.Waiting),
            kinds.Exists(kind => kind.HasMore)
        );

        async Task<Workload> ReadKindAsync<T>(
            string kind,
            Func<T, string> modelOf,
            Func<T, bool> isRunning,
            Func<T, Task<ActiveWork>> describe
        )
        {
            var query = new CatalogQuery(kind, Active, Limit: MaxCounted) { Names = names };
            var listed = await Listing<T>.ReadAsync(
                catalog,
                query,
                viewer,
                modelOf,
                cancellationToken
            );
            var states = listed.Items.ToLookup(isRunning);

            // The oldest come last. They are the parents of other tasks, or next in the queue.
            var described = await Task.WhenAll(
                states.SelectMany(same => same.TakeLast(MaxDescribed)).Select(describe)
            );
            return new Workload(
                described,
                states[true].Count(),
                states[false].Count(),
                listed.Next is not null
            );
        }
    }

    private async Task<ActiveWork> DescribeAsync(
        TrainingRunSummary run,
        CancellationToken cancellationToken
    )
    {
        var row = new ActiveWork(
            $"Train {run.Name}",
            $"runs/{run.Id}",
            IsRunning: true,
            run.StartedAt ?? run.SubmittedAt
        );
        if (run.Phase is TrainingRunPhase.Queued)
        {
            var now = await grains
                .GetGrain<ITrainingRunGrain>(run.Id.Value)
                .GetAsync(cancellationToken);
            return Queue(row, new QueueStatus(now?.QueuePosition, now?.WaitingReason));
        }

        return run.Progress is { } progress
            ? row with
            {
                Detail =
                    $"step {DisplayFormat.Count(progress.Step)} of {DisplayFormat.Count(progress.TotalSteps)}",
                Fraction = Divide(progress.Step, progress.TotalSteps),
            }
            : row;
    }

    private ActiveWork Describe(TaskRow described)
    {
        var task = described.Task;
        var row = new ActiveWork(
            taskTypes.Title(task.Kind, task.Subject),
            $"work/{task.Id}",
            IsRunning: true,
            task.StartedAt ?? task.SubmittedAt
        );
        if (described.Waiting is { } waiting)
            return Queue(row, waiting);

        return task.Progress is { } progress
            ? row with
            {
                Detail = ProgressText.Of(progress),
                Fraction = Divide(progress.Done, progress.Total),
            }
            : row;
    }

    private static ActiveWork Describe(InferenceJobSummary job)
    {
        var row = new ActiveWork(
            $"Score {job.Dataset?.ToString() ?? "rows"} with {job.Model}",
            $"jobs/{job.Id}",
            IsRunning: true,
            job.SubmittedAt
        );
        return job.Phase is InferenceJobPhase.Queued
            ? Queue(row, new QueueStatus(Position: null, Obstacle: null))
            : row with
            {
                Fraction = Divide(job.RowsDone, job.Rows),
                Detail = $"{DisplayFormat.Count(job.RowsDone)} of {Plurals.Count(job.Rows, "row")}",
            };
    }

    private static ActiveWork Describe(FederatedJobSummary job) =>
        new($"Federated job {job.Name}", $"federated/{job.Name}", IsRunning: true, job.SubmittedAt)
        {
            Detail =
                $"round {job.Round} {JobStatistics.RoundSuffix(job.Round, job.SucceededRounds, job.Rounds)}",
            Fraction = Divide(job.SucceededRounds ?? job.Round, job.Rounds),
        };

    private static ActiveWork Queue(ActiveWork row, QueueStatus status) =>
        row with
        {
            IsRunning = false,
            Detail = status.ToString(),
            IsStuck = status.Obstacle is not null,
        };

    private static double? Divide(long done, long? total) =>
        total > 0 ? (double)done / total : null;
}
