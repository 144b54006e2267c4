using OrleansMl.Contracts.History;

namespace OrleansMl.Core.History;

/// <summary>Something that has a history.</summary>
/// <param name="Generation">Its creation time in ticks, which distinguishes it from a deleted one of the same name; 0 for what cannot be deleted.</param>
public readonly record struct HistorySubject(HistoryScope Scope, string Name, long Generation = 0)
{
    /// <summary>The subject to which every silo adds an empty sample. Its steps tell a time without requests from a time without silos.</summary>
    public static HistorySubject Uptime => new(HistoryScope.Cluster, "");
}
