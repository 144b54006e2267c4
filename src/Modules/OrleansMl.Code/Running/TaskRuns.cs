using Microsoft.Extensions.Logging;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Code.Running;

/// <summary>Completes the tracked runs that a task's code created.</summary>
internal sealed partial class TaskRuns(
    ITrackingStore tracking,
    IProjects projects,
    TimeProvider time,
    ILogger<TaskRuns> logger
)
{
    /// <summary>
    /// Tags a task's runs with its lineage, because they outlive it, and returns their IDs, newest first. A failure is only logged,
    /// because it must not repeat the code.
    /// </summary>
    /// <param name="launch">The attempt.</param>
    /// <param name="unfinished">The status for runs that their process left running; null leaves them as they are.</param>
    public async Task<IReadOnlyList<string>> CloseAsync(
        CodeLaunch launch,
        TrackedRunStatus? unfinished
    )
    {
        List<TrackedRunInfo> runs = [];
        try
        {
            runs = await FindAsync(launch.Task);
            var lineage = new RunBatch
            {
                Tags = [.. GetLineage(launch).Where(tag => tag.Value.Length > 0)],
            };
            var end = lineage with
            {
                Status = unfinished,
                EndTime = time.GetUtcNow().ToUnixTimeMilliseconds(),
            };
            foreach (var run in runs)
            {
                var needsEnd = unfinished is not null && run.Status is TrackedRunStatus.Running;
                await tracking.LogAsync(run.Id, needsEnd ? end : lineage, CancellationToken.None);
            }
        }
        catch (Exception error)
        {
            LogFailed(error, launch.Task);
        }
        return runs.ConvertAll(run => run.Id);
    }

    private static Dictionary<string, string> GetLineage(CodeLaunch launch) =>
        new()
        {
            [TrackingTags.TaskCode] = launch.Code ?? "",
            [TrackingTags.TaskDatasets] = string.Join(',', launch.Datasets.Values),
            [TrackingTags.TaskEnvironment] = launch.Environment,
        };

    private async Task<List<TrackedRunInfo>> FindAsync(string task)
    {
        var experiments = await tracking.ListExperimentsAsync(
            [projects.OwnerOf(task)],
            CancellationToken.None
        );
        if (experiments.Count == 0)
            return [];

        var query = new RunQuery([.. experiments.Select(experiment => experiment.Id)])
        {
            Filter =
            [
                new SearchClause(
                    new SearchField(SearchFieldKind.Tag, TrackingTags.Task),
                    SearchOperator.Equal
                )
                {
                    Text = task,
                },
            ],
        };
        return
        [
            .. (await tracking.SearchRunsAsync(query, CancellationToken.None)).Items.Select(run =>
                run.Info
            ),
        ];
    }

    [LoggerMessage(LogLevel.Warning, "The tracked runs of task {Task} could not be updated")]
    private partial void LogFailed(Exception error, string task);
}
