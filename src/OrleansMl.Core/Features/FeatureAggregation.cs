namespace OrleansMl.Core.Features;

/// <summary>What a feature tells of a key's events.</summary>
public enum FeatureAggregation
{
    /// <summary>The value of the newest.</summary>
    Last,

    /// <summary>How many have a value.</summary>
    Count,

    /// <summary>Their sum, in the order in which they happened.</summary>
    Sum,

    /// <summary>Their mean.</summary>
    Mean,

    /// <summary>The least.</summary>
    Min,

    /// <summary>The greatest.</summary>
    Max,

    /// <summary>How many different values there are.</summary>
    Distinct,
}
