using System.Collections.Concurrent;

namespace OrleansMl.Services.Operations;

/// <summary>The silos that are known to have finished their warm-up, including this one. A silo never becomes cold again. Thread-safe.</summary>
public sealed class WarmSilos(ILocalSiloDetails here)
{
    private readonly ConcurrentDictionary<SiloAddress, bool> _warm = new();
    private readonly TaskCompletionSource _local = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    /// <summary>Completes when this silo has warmed up.</summary>
    public Task LocalWarmUp => _local.Task;

    /// <summary>Returns whether a silo is known to have warmed up.</summary>
    public bool Contains(SiloAddress silo) => _warm.ContainsKey(silo);

    /// <summary>Narrows candidates to the warm silos. If none is known, it keeps the other silos, which may be warm, or else this one.</summary>
    public IReadOnlyList<T> Prefer<T>(IReadOnlyList<T> candidates, Func<T, SiloAddress> addressOf)
    {
        ArgumentNullException.ThrowIfNull(candidates);
        if (candidates.All(each => Contains(addressOf(each))))
            return candidates;

        List<T> preferred = [.. candidates.Where(each => Contains(addressOf(each)))];
        if (preferred.Count == 0)
            preferred = [.. candidates.Where(each => !addressOf(each).Equals(here.SiloAddress))];
        return preferred.Count > 0 ? preferred : candidates;
    }

    internal void Add(SiloAddress silo)
    {
        _warm[silo] = true;
        if (silo.Equals(here.SiloAddress))
            _local.TrySetResult();
    }

    internal void Remove(SiloAddress silo) => _warm.TryRemove(silo, out _);
}
