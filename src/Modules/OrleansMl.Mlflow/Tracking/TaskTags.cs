using OrleansMl.Core.Tracking;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Tracking;

/// <summary>Links what a script or notebook creates to its task.</summary>
internal static class TaskTags
{
    /// <summary>Returns a request's tags, with those of the task if the caller presented a task's token.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Read(MlflowCall call)
    {
        var tags = call.Fields.Pairs("tags");
        if (Caller.Of(call.Context).Task is not var (task, attempt))
            return tags;

        return
        [
            .. tags.Where(tag => tag.Key is not (TrackingTags.Task or TrackingTags.TaskAttempt)),
            new(TrackingTags.Task, task),
            new(TrackingTags.TaskAttempt, $"{attempt}"),
        ];
    }
}
