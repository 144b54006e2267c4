namespace OrleansMl.Contracts.Experiments;

/// <summary>Selects and sorts the runs to compare. Deleted runs are never included.</summary>
public sealed record ExperimentRunQuery
{
    /// <summary>The names of the experiments to search. If the list is empty, the query searches all experiments that the caller may read.</summary>
    public IReadOnlyList<string> Experiments { get; init; } = [];

    /// <summary>
    /// The IDs or names of up to 50 runs to return, in the order given. You cannot combine this list with filtering, sorting or pagination.
    /// </summary>
    public IReadOnlyList<string> Runs { get; init; } = [];

    /// <summary>A filter in MLflow's syntax, such as <c>metrics.rmse &lt; 3 and params.depth = '4'</c>.</summary>
    public string? Filter { get; init; }

    /// <summary>The keys by which runs are sorted, such as <c>metrics.rmse ASC</c>. Runs with equal values are listed newest first.</summary>
    public IReadOnlyList<string> OrderBy { get; init; } = [];

    /// <summary>The number of runs to skip.</summary>
    public int Offset { get; init; }

    /// <summary>
    /// The maximum number of runs to return, from 1 to 50,000. By default, a page has up to 100 runs, and a CSV download has all runs.
    /// </summary>
    public int? Limit { get; init; }
}
