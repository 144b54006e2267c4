using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Core.Tracking;

/// <summary>A search for runs. Parse the filter and the order with <see cref="SearchGrammar.Runs"/>.</summary>
/// <param name="ExperimentIds">The experiments to search. The caller has checked access to them.</param>
public sealed record RunQuery(IReadOnlyList<long> ExperimentIds)
{
    /// <summary>The conditions, all of which must hold.</summary>
    public IReadOnlyList<SearchClause> Filter { get; init; } = [];

    /// <summary>The order. NaN follows all numbers and missing values come last, in both directions. Ties are ordered newest first, then by ID.</summary>
    public IReadOnlyList<SortKey> OrderBy { get; init; } = [];

    /// <summary>
    /// Whether a parameter or tag that is the first sort key puts its numbers first, by value. Otherwise 128 precedes 16, as in MLflow.
    /// No index has this order, so the search reads that key of all matching runs.
    /// </summary>
    public bool SortsNumbersByValue { get; init; }

    /// <summary>Whether to search active or deleted runs.</summary>
    public LifecycleView View { get; init; } = LifecycleView.ActiveOnly;

    /// <summary>The number of runs to skip.</summary>
    public int Offset { get; init; }

    /// <summary>The maximum number of runs to return.</summary>
    public int Limit { get; init; } = 1000;
}
