namespace OrleansMl.Contracts.History;

/// <summary>The values of one metric over time.</summary>
public sealed record HistorySeries
{
    /// <summary>One of <see cref="HistoryMetrics"/>.</summary>
    public required string Metric { get; init; }

    /// <summary>The input, output, GPU or accelerator; null if the metric has only one series.</summary>
    public string? Label { get; init; }

    /// <summary>The unit of the values.</summary>
    public required HistoryUnit Unit { get; init; }

    /// <summary>One value per step, oldest first. A value is null if nothing was measured in its step.</summary>
    public required IReadOnlyList<double?> Values { get; init; }

    /// <summary>The value for the whole range: the total of a count, the percentile of all requests, or the mean.</summary>
    public double? Overall { get; init; }

    /// <summary>The newest value that is not null.</summary>
    public double? Latest => Values.LastOrDefault(value => value is not null);
}
