namespace OrleansMl.Client.Typed;

/// <summary>What a <see cref="WindowFeature{TRow}"/> computes from the rows in its window. Missing values are skipped.</summary>
public enum WindowAggregation
{
    /// <summary>The number of rows.</summary>
    Count,

    /// <summary>The sum of a number, in which true counts as 1.</summary>
    Sum,

    /// <summary>The mean of a number.</summary>
    Mean,

    /// <summary>The smallest number.</summary>
    Min,

    /// <summary>The largest number.</summary>
    Max,

    /// <summary>The number of different values.</summary>
    Distinct,
}
