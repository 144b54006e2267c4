using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Outcomes;

/// <summary>A version whose task has its own updates, and whose own feature view appends a topic's events to its dataset.</summary>
/// <param name="View">The name of that view.</param>
public sealed record TopicTask(
    ModelVersionSnapshot Version,
    TrainingConfig Config,
    string Topic,
    string View
)
{
    public DatasetVersionId Dataset => Version.Lineage.Dataset!.Value;

    /// <summary>Returns null if the version does not learn from a topic.</summary>
    public static TopicTask? Find(ModelVersionSnapshot version) =>
        ReadConfig(version) is { } config
        && config.Task!.Views!.Of(config) is { Topic: { } topic } view
            ? new(version, config, topic, view.Name)
            : null;

    /// <summary>Checks whether a version's task learns from a topic instead of outcomes, even if the version has none.</summary>
    public static bool AppliesTo(ModelVersionSnapshot version) => ReadConfig(version) is not null;

    /// <exception cref="InvalidInputException">The version has no topic.</exception>
    public static TopicTask Of(ModelVersionSnapshot version) =>
        Find(version)
        ?? throw new InvalidInputException(
            $"Continuous training of '{version.Id.Name}' learns the events of a topic, but {version.Id} reads none. Train it with 'topic: NAME' in its output feature, and without a 'history' view of your own."
        );

    private static TrainingConfig? ReadConfig(ModelVersionSnapshot version) =>
        version.Lineage is { Dataset: not null, Bundle: null }
        && TrainedVersion.Of(version).Config is { Task: { Views: not null } task } config
        && task.Supports(TaskCapability.Updates)
            ? config
            : null;
}
