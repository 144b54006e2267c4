using Microsoft.Extensions.Logging;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Core.Trust;

namespace OrleansMl.Services.Code;

/// <summary>Finds the tracked runs that a task's code created.</summary>
internal sealed partial class TaskRuns(ITrackingStore tracking, IProjects projects, TimeProvider time, ILogger<TaskRuns> logger)
{
    /// <summary>Returns the IDs of a task's runs, newest first. A failure is only logged, because it must not repeat the code.</summary>
    /// <param name="task">The task.</param>
    /// <param name="unfinished">The status for runs that their process left running; null leaves them as they are.</param>
    public async Task<IReadOnlyList<string>> CloseAsync(string task, TrackedRunStatus? unfinished)
    {
        try
        {
            var runs = await FindAsync(task);
            var end = new RunBatch { Status = unfinished, EndTime = time.GetUtcNow().ToUnixTimeMilliseconds() };
            foreach (var run in runs.Where(run => unfinished is not null && run.Status is TrackedRunStatus.Running))
                await tracking.LogAsync(run.Id, end, CancellationToken.None);
            return runs.ConvertAll(run => run.Id);
        }
        catch (Exception error)
        {
            LogFailed(error, task);
            return [];
        }
    }

    private async Task<List<TrackedRunInfo>> FindAsync(string task)
    {
        var experiments = await tracking.ListExperimentsAsync([projects.OwnerOf(task)], CancellationToken.None);
        if (experiments.Count == 0)
            return [];

        var query = new RunQuery([.. experiments.Select(experiment => experiment.Id)])
        {
            Filter = [new SearchClause(new SearchField(FieldKind.Tag, TrackingTags.Task), SearchOperator.Equal) { Text = task }],
        };
        return [.. (await tracking.SearchRunsAsync(query, CancellationToken.None)).Items.Select(run => run.Info)];
    }

    [LoggerMessage(LogLevel.Warning, "The tracked runs of task {Task} could not be read or ended")]
    private partial void LogFailed(Exception error, string task);
}
