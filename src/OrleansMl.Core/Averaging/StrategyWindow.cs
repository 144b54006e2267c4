namespace OrleansMl.Core.Averaging;

/// <summary>A window of the model for the server step. All spans have the same length.</summary>
public readonly ref struct StrategyWindow
{
    /// <summary>The index of the first element among all shared weights.</summary>
    public long Offset { get; init; }

    /// <summary>The weights, to be changed in place.</summary>
    public required Span<float> Weights { get; init; }

    /// <summary>The mean weight delta.</summary>
    public required ReadOnlySpan<double> Delta { get; init; }

    /// <summary>The mean control variate delta, or empty if updates have none.</summary>
    public ReadOnlySpan<double> Control { get; init; }

    /// <summary>The optimizer state, updated in place.</summary>
    public StrategySlots Slots { get; init; }

    public required RoundTotals Totals { get; init; }
}
