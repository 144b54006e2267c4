namespace OrleansMl.Contracts.Datasets;

/// <summary>A problem that validation found in a dataset's rows.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DataAnomaly")]
public sealed record DataAnomaly
{
    /// <summary>The kind of anomaly.</summary>
    [Id(0)]
    public required AnomalyKind Kind { get; init; }

    /// <summary>The affected column; null if the anomaly concerns entire rows.</summary>
    [Id(1)]
    public string? Column { get; init; }

    /// <summary>A one-sentence description of the anomaly, including the measured values.</summary>
    [Id(2)]
    public required string Text { get; init; }

    /// <summary>The measured value; its meaning depends on the anomaly's kind.</summary>
    [Id(3)]
    public double? Figure { get; init; }

    /// <summary>
    /// The limit that the measured value violated. The limit is a minimum for correlations and row counts, and a maximum for all other
    /// measurements.
    /// </summary>
    [Id(4)]
    public double? Limit { get; init; }

    /// <summary>Examples of the anomalous values, with their locations where known.</summary>
    [Id(5)]
    public IReadOnlyList<string> Examples { get; init; } = [];

    /// <summary>Whether the anomaly is serious enough to block the new rows from use. If false, the anomaly is only a warning.</summary>
    [Id(6)]
    public bool Blocks { get; init; }
}
