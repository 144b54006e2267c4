namespace OrleansMl.Contracts.Serving.Backtests;

/// <summary>A loss or a cost of several ways to serve the same rows. Lower is better.</summary>
public sealed record BacktestScores
{
    /// <summary>Continuous training.</summary>
    public required double Served { get; init; }

    /// <summary>The mean or the class frequencies of the mature labels so far.</summary>
    public required double Constant { get; init; }

    /// <summary>The application's rule; null if there is none.</summary>
    public double? Rule { get; init; }

    /// <summary>The first trained version. If the rule starts without one, that is the first to take over, and the rule until then.</summary>
    public required double NeverUpdated { get; init; }

    /// <summary>A training from scratch on the mature rows, repeated between periods; null if it was not requested.</summary>
    public double? Retrained { get; init; }
}
