using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving.Statistics;

/// <summary>This silo's per-version counters. They survive model eviction; beyond a cap, the least recently used are dropped. Thread-safe.</summary>
public sealed class ServingCounters(TimeProvider time)
{
    private const int MaxVersions = 20_000;
    private readonly ConcurrentDictionary<ModelVersionId, VersionCounters> _versions = new();

    /// <summary>Gets or creates a version's counters. Cache the result instead of calling this per request.</summary>
    public VersionCounters Of(ModelVersionId version)
    {
        if (_versions.TryGetValue(version, out var known))
            return known;
        if (_versions.Count >= MaxVersions)
            Trim();
        return _versions.GetOrAdd(version, new VersionCounters(version, time));
    }

    /// <summary>All counters, in no order.</summary>
    public IReadOnlyCollection<VersionCounters> All => [.. _versions.Values];

    private void Trim()
    {
        foreach (
            var oldest in _versions
                .Values.OrderBy(counters => counters.UsedAt)
                .Take(MaxVersions / 10)
                .ToList()
        )
            _versions.TryRemove(oldest.Version, out _);
    }
}
