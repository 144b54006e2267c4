namespace OrleansMl.Client.Typed;

/// <summary>How a backtest replays its rows. Their times are <c>Time</c> and <c>KnownAt</c> of the training options.</summary>
public sealed record BacktestOptions
{
    /// <summary>How long after its prediction each label is known, if the rows have no <c>KnownAt</c>. Default: at once.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>The time of the first training. Default: after a third of the rows.</summary>
    public DateTimeOffset? Start { get; init; }

    /// <summary>The length of the reported periods, at least a second. Default: <see cref="Every"/>, or a round length that gives at most 30.</summary>
    public TimeSpan? Period { get; init; }

    /// <summary>The time between cycles, at least a second. Default: they start as for a live model.</summary>
    public TimeSpan? Every { get; init; }

    /// <summary>Whether to compare with trainings from scratch, which can take longer than the cycles. Default true.</summary>
    public bool Retrain { get; init; } = true;
}
