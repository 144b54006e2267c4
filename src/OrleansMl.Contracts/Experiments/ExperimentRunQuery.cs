namespace OrleansMl.Contracts.Experiments;

/// <summary>Selects and sorts the runs to compare. Deleted runs are never included.</summary>
public sealed record ExperimentRunQuery
{
    /// <summary>The names of the experiments to search; empty searches all that the caller may read.</summary>
    public IReadOnlyList<string> Experiments { get; init; } = [];

    /// <summary>Up to 50 runs by ID or name, which are returned in this order. Cannot be combined with a filter, an order or a page.</summary>
    public IReadOnlyList<string> Runs { get; init; } = [];

    /// <summary>A filter in MLflow's syntax, such as <c>metrics.rmse &lt; 3 and params.depth = '4'</c>.</summary>
    public string? Filter { get; init; }

    /// <summary>Sort keys such as <c>metrics.rmse ASC</c>. Ties are ordered newest first.</summary>
    public IReadOnlyList<string> OrderBy { get; init; } = [];

    /// <summary>The number of runs to skip.</summary>
    public int Offset { get; init; }

    /// <summary>The maximum number of runs, 1 to 50,000. Null returns 100 runs, or all of them as CSV.</summary>
    public int? Limit { get; init; }
}
