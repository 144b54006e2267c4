using OrleansMl.Core.Erasure;

namespace OrleansMl.Storage.Erasure;

/// <summary>The state per key that a module has learned from topics' events. It is erased with them.</summary>
internal interface ILearnedKeys
{
    Task ReadAsync(string topic, Action<LearnedKey> read, CancellationToken cancellationToken);

    /// <summary>Counts the keys that are erased, or that have sampled an erased event.</summary>
    Task<int> CountAsync(string topic, ITopicFilter filter, CancellationToken cancellationToken);

    /// <summary>Call it after the entities' events are deleted, so that a replay cannot bring their keys back.</summary>
    Task DeleteAsync(string topic, ITopicFilter filter, CancellationToken cancellationToken);
}
