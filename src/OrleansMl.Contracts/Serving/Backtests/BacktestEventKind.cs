namespace OrleansMl.Contracts.Serving.Backtests;

/// <summary>The kind of a <see cref="BacktestEvent"/>.</summary>
public enum BacktestEventKind
{
    /// <summary>An update became the champion.</summary>
    Promoted,

    /// <summary>An update was clearly worse than the champion.</summary>
    Rejected,

    /// <summary>The previous champion serves again.</summary>
    RolledBack,

    /// <summary>A champion that lost to a constant or to the first version was replaced.</summary>
    Replaced,

    /// <summary>Rows were held back from training.</summary>
    Held,

    /// <summary>A cycle's training failed, so the champion stayed.</summary>
    Failed,
}
