using System.Collections.Concurrent;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Learners.Control;

/// <summary>A learner's settings and owners as this silo last read them. Thread-safe.</summary>
/// <param name="readAt">The timestamp at which the read started.</param>
internal sealed class LearnerEntry(ConsumerGroupSnapshot group, long readAt)
{
    private readonly ConcurrentDictionary<int, LearnerBinding> _bindings = new();

    public ConsumerGroupSnapshot Group => group;

    public LearnerSpec Spec => group.Learner!;

    public long ReadAt => readAt;

    public int PartitionOf(string key) => EventPartitions.Of(key, group.Partitions.Count);

    public async ValueTask<LearnerBinding> BindAsync(
        int? version,
        ModelSignatures signatures,
        CancellationToken cancellationToken
    )
    {
        if (_bindings.TryGetValue(version ?? 0, out var known))
            return known;

        var binding = await LearnerBinding.CreateAsync(
            Spec,
            version,
            signatures,
            cancellationToken
        );
        _bindings[version ?? 0] = binding;
        return binding;
    }
}
