namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>A piece of the model for the server's step; all spans have as many elements.</summary>
public readonly ref struct StrategyWindow
{
    /// <summary>The index of the first element among all shared weights.</summary>
    public long Offset { get; init; }

    /// <summary>The weights, to be changed in place.</summary>
    public required Span<float> Weights { get; init; }

    /// <summary>The mean change.</summary>
    public required ReadOnlySpan<double> Delta { get; init; }

    /// <summary>The mean change of the control; empty where updates have none.</summary>
    public ReadOnlySpan<double> Control { get; init; }

    /// <summary>What is kept between rounds, to be changed in place.</summary>
    public StrategySlots Slots { get; init; }

    /// <summary>The round.</summary>
    public required RoundTotals Totals { get; init; }
}
