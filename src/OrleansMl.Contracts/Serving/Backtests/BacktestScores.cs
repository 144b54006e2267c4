namespace OrleansMl.Contracts.Serving.Backtests;

/// <summary>A loss or a cost of four ways to serve the same rows. Lower is better.</summary>
public sealed record BacktestScores
{
    /// <summary>Continuous training.</summary>
    public required double Served { get; init; }

    /// <summary>The mean or the class frequencies of the mature labels so far.</summary>
    public required double Constant { get; init; }

    /// <summary>The first version.</summary>
    public required double NeverUpdated { get; init; }

    /// <summary>A training from scratch on the mature rows, repeated between periods; null if it was not requested.</summary>
    public double? Retrained { get; init; }
}
