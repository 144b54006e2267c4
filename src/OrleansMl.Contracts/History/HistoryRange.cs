namespace OrleansMl.Contracts.History;

/// <summary>How far back a <see cref="MetricHistory"/> reaches.</summary>
public enum HistoryRange
{
    /// <summary>The last hour, in steps of one minute.</summary>
    Hour = 0,

    /// <summary>The last 24 hours, in steps of five minutes.</summary>
    Day = 1,

    /// <summary>The last 31 days, in steps of two hours.</summary>
    Month = 2,
}
