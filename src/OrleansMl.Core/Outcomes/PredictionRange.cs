namespace OrleansMl.Core.Outcomes;

/// <summary>Selects uncollected predictions by their time and by the arrival of their outcomes.</summary>
/// <param name="Before">Exclusive.</param>
public sealed record PredictionRange(DateTimeOffset From, DateTimeOffset Before)
{
    public static PredictionRange All { get; } =
        new(DateTimeOffset.MinValue, DateTimeOffset.MaxValue);

    /// <summary>Whether to select those without an outcome, instead of those with one.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Selects only the outcomes that arrived later; null for all.</summary>
    public DateTimeOffset? KnownAfter { get; init; }

    /// <summary>Leaves out the outcomes that arrived later; null for none.</summary>
    public DateTimeOffset? KnownBy { get; init; }

    public bool Contains(DateTimeOffset predictedAt) => predictedAt >= From && predictedAt < Before;
}
