namespace OrleansMl.Contracts.History;

/// <summary>The metrics of a model, silo or project over time, as the cluster recorded them.</summary>
public sealed record MetricHistory
{
    /// <summary>What the history describes.</summary>
    public required HistoryScope Scope { get; init; }

    /// <summary>The name of the model, silo or project.</summary>
    public required string Name { get; init; }

    /// <summary>How far back the history reaches.</summary>
    public required HistoryRange Range { get; init; }

    /// <summary>The start of the first step. The last step contains the present and is incomplete.</summary>
    public required DateTimeOffset From { get; init; }

    /// <summary>The length of a step, in seconds.</summary>
    public required int StepSeconds { get; init; }

    /// <summary>The number of steps, which is the number of values of each series.</summary>
    public required int Steps { get; init; }

    /// <summary>The series that have at least one value.</summary>
    public IReadOnlyList<HistorySeries> Series { get; init; } = [];

    /// <summary>A model's new versions, alias moves and alerts in the range, oldest first. Empty in lists.</summary>
    public IReadOnlyList<HistoryMark> Marks { get; init; } = [];

    /// <summary>What was left out because of a limit; null if nothing was.</summary>
    public string? Note { get; init; }

    /// <summary>Returns a series, or null if it has no values.</summary>
    /// <param name="metric">One of <see cref="HistoryMetrics"/>.</param>
    /// <param name="label">The series' label; null for the first series of the metric.</param>
    public HistorySeries? Find(string metric, string? label = null) =>
        Series.FirstOrDefault(series =>
            series.Metric == metric && (label is null || series.Label == label)
        );
}
