namespace OrleansMl.Contracts.History;

/// <summary>The values of one metric over time.</summary>
public sealed record HistorySeries
{
    /// <summary>The metric's name, which is one of the constants in <see cref="HistoryMetrics"/>.</summary>
    public required string Metric { get; init; }

    /// <summary>The name of the model input, model output, GPU or accelerator that this series measures. Null if the metric has only one series.</summary>
    public string? Label { get; init; }

    /// <summary>The unit of the values.</summary>
    public required HistoryUnit Unit { get; init; }

    /// <summary>The metric's values, one per time step, oldest first. A value is null if nothing was measured during that time step.</summary>
    public required IReadOnlyList<double?> Values { get; init; }

    /// <summary>
    /// The metric's value over the whole time range. Counts are summed, and latency percentiles are computed over all requests. All other
    /// metrics are averaged.
    /// </summary>
    public double? Overall { get; init; }

    /// <summary>The newest value that is not null.</summary>
    public double? Latest => Values.LastOrDefault(value => value is not null);
}
