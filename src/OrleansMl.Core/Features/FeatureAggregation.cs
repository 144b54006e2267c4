namespace OrleansMl.Core.Features;

/// <summary>The aggregation that a feature applies to a key's events.</summary>
public enum FeatureAggregation
{
    /// <summary>The newest event's value.</summary>
    Last,

    /// <summary>The number of events that have a value.</summary>
    Count,

    /// <summary>The sum, accumulated in event-time order.</summary>
    Sum,

    /// <summary>The mean.</summary>
    Mean,

    /// <summary>The minimum.</summary>
    Min,

    /// <summary>The maximum.</summary>
    Max,

    /// <summary>The number of distinct values.</summary>
    Distinct,

    /// <summary>The values with their event times, as a JSON array.</summary>
    History,
}
