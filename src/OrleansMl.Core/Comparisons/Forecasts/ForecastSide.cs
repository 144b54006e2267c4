using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Comparisons.Forecasts;

/// <summary>One forecast in a comparison. Not thread-safe.</summary>
/// <param name="table">The evaluated series, as this version reads them.</param>
/// <param name="grid">The comparison's grid, which all arguments and results refer to. The version's own may start at another time.</param>
internal sealed class ForecastSide(
    ModelVersionSnapshot version,
    ForecastPlan plan,
    SeriesTable table,
    StoredBacktests stored,
    TimeGrid grid
)
{
    private readonly long _offset = table.Grid.OffsetOf(grid)!.Value;
    private readonly Dictionary<string, SeriesFit?> _fits = [];

    public ModelVersionSnapshot Version => version;

    public ForecastPlan Plan => plan;

    public SeriesTable Table => table;

    /// <summary>The backtest's model. It is empty for an imported version, because an import checks only the graph that serves.</summary>
    public ReadOnlyMemory<byte> BacktestModel =>
        version.Lineage.Run is null ? default : stored.Model;

    public bool IsCovariate(string column) =>
        version
            .Signature.Inputs.Skip(plan.Keys.Count)
            .Any(input => (input.Column ?? input.Name) == column);

    /// <summary>Converts a row to the version's own grid.</summary>
    public ForecastRow ToOwn(ForecastRow row) => row with { Origin = row.Origin + _offset };

    /// <inheritdoc cref="StoredBacktests.FitOf"/>
    public SeriesFit? FitOf(string key)
    {
        if (_fits.TryGetValue(key, out var known))
            return known;

        _fits[key] = stored.FitOf(key) is { } fit
            ? fit with
            {
                End = fit.End - _offset,
                BacktestStart = fit.BacktestStart - _offset,
            }
            : null;
        return _fits[key];
    }

    /// <summary>Returns the fold whose weights were not fitted on a row.</summary>
    public int FoldOf(ForecastRow row)
    {
        var fit = FitOf(row.Key)!.Value;
        var window = Math.Max(0, fit.End - row.Index) / plan.Horizon;
        return (int)((fit.Fold + window) % 2);
    }

    /// <summary>Returns a row's forecast from the latest backtest window; null unless that has the same origin.</summary>
    public double? FindStored(ForecastRow row) =>
        row.Origin == FitOf(row.Key)?.End - plan.Horizon
            ? stored
                .WindowOf(row.Key)
                .Where(point => point.Index == row.Index + _offset)
                .Select(point => (double?)point.Forecast)
                .FirstOrDefault()
            : null;

    /// <summary>Chooses how to forecast a row, out of sample if possible.</summary>
    /// <param name="other">The other version, if there is one.</param>
    public ForecastSource SourceOf(ForecastRow row, ForecastSide? other)
    {
        if (
            !table.Series.TryGetValue(row.Key, out var series)
            || ToOwn(row).Origin - series.First + 1 < plan.MinHistory()
        )
            return ForecastSource.None;
        if (FitOf(row.Key) is not { } fit)
            return ForecastSource.Served;

        // The served model must not win by having seen more rows than the model of the other version's backtest.
        var facesBacktest =
            other?.FitOf(row.Key) is { } others
            && row.Origin < others.End
            && others.BacktestStart < fit.End;
        if (
            !BacktestModel.IsEmpty
            && row.Origin >= fit.BacktestStart
            && (row.Origin < fit.End || facesBacktest)
        )
            return ForecastSource.Backtest;
        if (row.Index > fit.End || !stored.IsFitted)
            return ForecastSource.Served;
        return FindStored(row) is null ? ForecastSource.InSample : ForecastSource.Stored;
    }
}
