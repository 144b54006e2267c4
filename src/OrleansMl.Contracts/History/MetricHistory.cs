namespace OrleansMl.Contracts.History;

/// <summary>The metrics of a model, silo or project over time, as the cluster recorded them.</summary>
public sealed record MetricHistory
{
    /// <summary>The kind of resource that the history describes, such as a silo or a model.</summary>
    public required HistoryScope Scope { get; init; }

    /// <summary>The name of the model, silo or project.</summary>
    public required string Name { get; init; }

    /// <summary>How far back the history reaches.</summary>
    public required HistoryRange Range { get; init; }

    /// <summary>The time at which the history's first time step starts. The last time step includes the current time, so its data is incomplete.</summary>
    public required DateTimeOffset From { get; init; }

    /// <summary>The length of each time step, in seconds.</summary>
    public required int StepSeconds { get; init; }

    /// <summary>The number of time steps in the history. Each series has one value per time step.</summary>
    public required int Steps { get; init; }

    /// <summary>The series that have at least one value.</summary>
    public IReadOnlyList<HistorySeries> Series { get; init; } = [];

    /// <summary>
    /// The events in the time range, oldest first: new model versions, alias changes and alerts. These events are included only when
    /// you request a single model's history.
    /// </summary>
    public IReadOnlyList<HistoryMark> Marks { get; init; } = [];

    /// <summary>An explanation of why data is missing from the history, for example because a limit was reached. Null if nothing was left out.</summary>
    public string? Note { get; init; }

    /// <summary>Returns the time series of a metric, or null if the history has no values for that metric.</summary>
    /// <param name="metric">The metric's name, which is one of the constants in <see cref="HistoryMetrics"/>.</param>
    /// <param name="label">The label of the series to return, such as an input's name. Pass null to get the metric's first series.</param>
    public HistorySeries? Find(string metric, string? label = null) =>
        Series.FirstOrDefault(series =>
            series.Metric == metric && (label is null || series.Label == label)
        );
}
