using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.History;

/// <summary>Finds out which model or project currently has a name, so that none inherits the history of a deleted one.</summary>
public sealed class HistoryGenerations(IHistoryStore store, KeyRing keys)
{
    /// <summary>Returns the <see cref="HistorySubject.Generation"/> of each name that exists.</summary>
    public async Task<IReadOnlyDictionary<string, long>> FindAsync(
        HistoryScope scope,
        IEnumerable<string> names,
        CancellationToken cancellationToken
    )
    {
        var distinct = names.Distinct().ToList();
        if (scope is HistoryScope.Model or HistoryScope.Inputs)
            return await store.FindModelsAsync(distinct, cancellationToken);
        if (scope != HistoryScope.Project)
            return distinct.ToDictionary(name => name, _ => 0L);

        var projects = keys.Projects;
        return distinct
            .Where(projects.Exists)
            .ToDictionary(name => name, name => projects.Find(name)?.CreatedAt?.UtcTicks ?? 0);
    }
}
