using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>Creates and configures a topic. The grain's key is the topic's name.</summary>
[Alias("oml.ITopicSettingsGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Topic)]
public interface ITopicSettingsGrain : IGrainWithStringKey
{
    /// <summary>Returns the topic's settings, or null if the topic does not exist.</summary>
    [ClientAccess(Permission.Read)]
    [Alias("Get")]
    Task<TopicSpec?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Creates the topic or replaces its settings, and returns once the change is durable.</summary>
    /// <exception cref="InvalidInputException">The name or a setting is invalid.</exception>
    /// <exception cref="ConflictException">The topic exists with another number of partitions.</exception>
    [ClientAccess(Permission.Operate, Action = "topic.put", Kind = "topic")]
    [Alias("Put")]
    Task PutAsync(TopicSpec spec, CancellationToken cancellationToken);
}
