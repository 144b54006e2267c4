using OrleansMl.Contracts.Datasets.Shards;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Records the sources of the rows that are written to a shard.</summary>
internal sealed class SourceRuns(int version)
{
    private List<RowRun> _runs = [];

    public void Add(string? source, long rows)
    {
        if (_runs is [.., var last] && last.Source == source)
            _runs[^1] = last with { Rows = last.Rows + rows };
        else
            _runs.Add(
                new RowRun
                {
                    Rows = rows,
                    SinceVersion = version,
                    Source = source,
                }
            );
    }

    /// <summary>Returns the shard's runs, or null if its rows have no source, and begins the next shard.</summary>
    public IReadOnlyList<RowRun>? Take()
    {
        var runs = _runs;
        _runs = [];
        return runs.Exists(run => run.Source is not null) ? runs : null;
    }
}
