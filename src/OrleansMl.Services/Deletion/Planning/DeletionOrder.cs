using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>A project's resources are deleted in this order, and restored in reverse. Each comes before those that it may depend on.</summary>
internal static class DeletionOrder
{
    private static readonly string[] Kinds =
    [
        DeletionKinds.Project,
        DeletionKinds.Flow,
        DeletionKinds.Schedule,
        DeletionKinds.Task,
        DeletionKinds.Job,
        DeletionKinds.Run,
        DeletionKinds.FeatureView,
        DeletionKinds.Model,
        DeletionKinds.Dataset,
        DeletionKinds.Topic,
        DeletionKinds.TrackedRun,
        DeletionKinds.Experiment,
    ];

    public static IEnumerable<DeletionRule> Sort(IEnumerable<DeletionRule> rules) =>
        rules
            .OrderBy(rule => Kinds.IndexOf(rule.Precedes ?? rule.Kind))
            .ThenBy(rule => rule.Precedes is null);
}
