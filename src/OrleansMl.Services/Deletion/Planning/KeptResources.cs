using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>
/// Remembers the expired resources that a plan found to be in use. They stay expired, so planning them all in every sweep would load an idle
/// database in proportion to their number. Instead they take turns. Thread-safe.
/// </summary>
internal sealed class KeptResources
{
    /// <summary>The most kept resources of one kind that a sweep plans again.</summary>
    public const int MaxRechecks = 20;

    private readonly Dictionary<ResourceRef, long> _checks = [];
    private long _count;

    public void Add(ResourceRef resource)
    {
        lock (_checks)
            _checks[resource] = ++_count;
    }

    /// <summary>Returns the kept resources of a kind whose turn has not come, and forgets those that are no longer expired.</summary>
    public HashSet<ResourceRef> SelectDeferred(string kind, IReadOnlySet<ResourceRef> expired)
    {
        lock (_checks)
        {
            var kept = _checks.Keys.Where(resource => resource.Kind == kind).ToList();
            foreach (var resource in kept.Except(expired))
                _checks.Remove(resource);

            return
            [
                .. kept.Where(expired.Contains)
                    .OrderBy(resource => _checks[resource])
                    .Skip(MaxRechecks),
            ];
        }
    }
}
