namespace OrleansMl.Contracts.Serving.Backtests;

/// <summary>The predictions that a backtest made in a span of time, scored against the table's labels.</summary>
public sealed record BacktestPeriod
{
    /// <summary>Its beginning.</summary>
    public required DateTimeOffset Start { get; init; }

    /// <summary>Its end, which is excluded.</summary>
    public required DateTimeOffset End { get; init; }

    /// <summary>The number of predictions.</summary>
    public required long Rows { get; init; }

    /// <summary>The predictions whose row has a label, even if it never became known. The figures describe these.</summary>
    public required long Scored { get; init; }

    /// <summary>The predictions whose rows were held back from training.</summary>
    public required long HeldRows { get; init; }

    /// <summary>The version that served the last prediction. Version 1 is the rule if there is one, and otherwise the first training.</summary>
    public required int Version { get; init; }

    /// <summary>The predictions that the rule made, because no model had clearly beaten it.</summary>
    public long RuleRows { get; init; }

    /// <summary>How often an update or a replacement became the champion.</summary>
    public int Promotions { get; init; }

    /// <summary>How often the previous champion was restored.</summary>
    public int Rollbacks { get; init; }

    /// <summary>The RMSE or the log loss; null without scored rows.</summary>
    public BacktestScores? Loss { get; init; }

    /// <summary>The mean cost per scored row; null unless the training sets the costs of its threshold.</summary>
    public BacktestScores? Cost { get; init; }

    /// <summary>The mean label, or the fraction of the positive class; null for more than two classes, or without scored rows.</summary>
    public double? MeanLabel { get; init; }

    /// <summary>The mean of the served numbers, or of the served probabilities of the positive class; null if <see cref="MeanLabel"/> is.</summary>
    public double? MeanPrediction { get; init; }

    /// <summary>The fraction of the labels inside their served interval; null without intervals.</summary>
    public double? Coverage { get; init; }
}
