using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Comparisons.Forecasts;

/// <summary>The values on which forecasts are scored. All versions forecast each from the same origin.</summary>
/// <param name="Split">The name of the split, or <see cref="Backtest"/>.</param>
/// <param name="Rows">The values. Those of a window are adjacent.</param>
internal sealed record SharedWindows(string Split, IReadOnlyList<ForecastRow> Rows)
{
    /// <summary>The split under which runs report their backtests.</summary>
    public const string Backtest = "cross_validation";

    /// <summary>The values that are left out, because a version was fitted on them or has too little history before them.</summary>
    public int Omitted { get; init; }

    /// <summary>Whether no version is scored on a value that it was fitted on.</summary>
    public bool IsHeldOut { get; init; } = true;

    /// <summary>Says which values are scored.</summary>
    public string Describe(TimeGrid grid)
    {
        var windows = Plurals.Count(
            Rows.DistinctBy(row => (row.Key, row.Origin)).Count(),
            Split == Backtest ? "backtest window" : "window"
        );
        var first = grid.Format(grid.TimeOf(Rows.Min(row => row.Index)));
        var last = grid.Format(grid.TimeOf(Rows.Max(row => row.Index)));
        return $"Scored on {windows} of {Rows.DistinctBy(row => row.Key).Count():N0} series, from {first} to {last}.";
    }
}
