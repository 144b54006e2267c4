using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Work;

/// <summary>Decides whether the queue accepts a new task. Both limits apply per project, so one project cannot fill the queue for another.</summary>
internal static class QueueAdmission
{
    /// <summary>Returns the reason for rejecting the task, or null if it is accepted.</summary>
    /// <param name="work">The new task.</param>
    /// <param name="limit">The maximum number of queued tasks of its type.</param>
    /// <param name="queue">All queued tasks.</param>
    /// <param name="projects">The projects and their quotas.</param>
    public static string? FindRejection(
        PooledWork work,
        int limit,
        IReadOnlyCollection<QueuedWork> queue,
        IProjects projects
    )
    {
        var project = projects.OwnerOf(work.Work.Id);
        var quota = projects.QuotasOf(project).QueuedTasks;
        if (queue.Count < Math.Min(limit, quota ?? int.MaxValue))
            return null;

        var queued = queue.Where(other => projects.OwnerOf(other.Work.Id) == project).ToList();

        var sameType = queued.Count(other => other.Work.Type == work.Work.Type);
        if (sameType >= limit)
            return $"The queue is full: '{work.Work.Id}' was rejected because {Plurals.Count(sameType, "task of the same type is", "tasks of the same type are")} waiting (limit: {limit}); submit it again later.";

        if (quota is null || IsChild(work))
            return null;
        return queued.Count < quota
            ? null
            : $"Project '{project}' has reached its quota of queued tasks: '{work.Work.Id}' was rejected because {Plurals.Count(queued.Count, "task is", "tasks are")} waiting (quota: {quota}); submit it again later, or ask a cluster administrator to raise the quota.";
    }

    // Tasks started by a search, a flow, a report or a training run are exempt from the quota. Otherwise queued parents could use it up, while
    // the running parents that they wait behind cannot enqueue their children. API key names cannot contain a slash.
    private static bool IsChild(PooledWork work) =>
        work.Owner.Split('/') is ["search" or "flow" or "training" or "report", _]
        || work.Or == "training-part";
}
