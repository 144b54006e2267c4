namespace OrleansMl.Contracts.Serving.Backtests;

/// <summary>A decision of a cycle in a backtest.</summary>
public sealed record BacktestEvent
{
    /// <summary>The cycle's time on the table's clock.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>What was decided.</summary>
    public required BacktestEventKind Kind { get; init; }

    /// <summary>The version that was rejected, or that serves from now on; null for held rows and failures.</summary>
    public int? Version { get; init; }

    /// <summary>The number of rows that were held; otherwise 0.</summary>
    public long Rows { get; init; }

    /// <summary>The <c>held_cause</c> of these rows; otherwise null.</summary>
    public string? Cause { get; init; }

    /// <summary>The reason, as a live cycle gives it.</summary>
    public required string Reason { get; init; }
}
