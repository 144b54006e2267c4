using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>Finds what the horizon may hold although no backtest window did, so that the scores say nothing about it.</summary>
/// <param name="series">Each series, with the number of its values before the test rows.</param>
public sealed class BacktestBlindSpots(
    ForecastPlan plan,
    IReadOnlyList<(TimeSeries Series, int Length)> series,
    IReadOnlyList<ForecastOrigin> origins
)
{
    private const int MaxSeries = 200;
    private const int MinReferenceSteps = 8;

    /// <summary>The smallest effect or departure that matters, as a fraction of a series' level.</summary>
    private const double MinEffect = 0.2;

    /// <summary>How many times larger than anything in the backtests it must be.</summary>
    private const double MinRatio = 2.5;

    /// <summary>Fewer of the series have such a departure by coincidence.</summary>
    private const double MinFraction = 0.2;

    /// <param name="pulse">Called for each series; may throw to stop.</param>
    public IEnumerable<TrainingWarning> Find(Action pulse) =>
        Enumerable
            .Range(0, plan.Known?.Count ?? 0)
            .Select(CheckColumn)
            .Append(CheckLastYear(pulse))
            .OfType<TrainingWarning>();

    private static TrainingWarning Warn(string column, string message) =>
        new()
        {
            Code = TrainingWarningCodes.UnrepresentativeBacktest,
            Column = column,
            Message = message,
        };

    private TrainingWarning? CheckColumn(int column)
    {
        var name = plan.Known![column].Input.Column;
        var all = series.SelectMany(each =>
            Enumerable.Range(0, each.Length).Select(i => each.Series.KnownAt(plan, i, column))
        );
        if (!all.Distinct().Skip(1).Any())
            return Warn(
                name,
                $"'{name}' has the same value in all training rows, so another value will not change the forecast. Add history in which it varies."
            );

        var prior = plan.Priors?.Multiplicative ?? plan.Priors?.Additive;
        var terms = (plan.Regressors ?? [])
            .Index()
            .Where(term => term.Item.Column == column)
            .Select(term => (Term: term.Item, Coefficient: prior!.Means[term.Index]))
            .ToList();

        // Each category is an event of its own, but the slopes of a number form one curve.
        var isUntested = terms
            .Chunk(terms.TrueForAll(each => each.Term.IsIndicator) ? 1 : terms.Count)
            .Any(IsUntested);
        return isUntested
            ? Warn(
                name,
                $"'{name}' has a strong effect at values that occur only before the backtest windows. Forecasts apply that effect, but the scores and the interval were not tested on it. Raise 'backtests' to include such rows."
            )
            : null;
    }

    private bool IsUntested((Regressor Term, double Coefficient)[] curve)
    {
        var strongest = series.Max(each => RangeOf(each.Series, Enumerable.Range(0, each.Length)));
        var tested = origins
            .GroupBy(origin => origin.Series)
            .Max(windows =>
                RangeOf(
                    windows.Key,
                    windows.SelectMany(origin =>
                        origin.Steps().Select(step => origin.Position + step)
                    )
                )
            );
        return strongest > MinEffect && strongest > MinRatio * tested;

        double RangeOf(TimeSeries own, IEnumerable<int> positions)
        {
            float[] cells =
            [
                .. positions
                    .Select(i => own.KnownAt(plan, i, curve[0].Term.Column))
                    .Where(float.IsFinite)
                    .Distinct(),
            ];
            var effects = Array.ConvertAll(cells, cell =>
                curve.Sum(each => each.Coefficient * each.Term.Of(cell))
            );
            return cells.Length == 0
                ? 0
                : (effects.Max() - effects.Min())
                    / (curve[0].Term.IsRelative ? cells.Average() : 1);
        }
    }

    private TrainingWarning? CheckLastYear(Action pulse)
    {
        if (plan.Grid!.Unit is TimeUnit.Count)
            return null;

        var year = (long)Math.Round(YearlySeason.CountSteps(plan.Grid));
        var candidates = origins
            .GroupBy(origin => origin.Series.Key)
            .Where(windows =>
                windows.First().End - year >= MinReferenceSteps
                && (long)windows.Count() * plan.Horizon < year
            )
            .ToList();
        var stride = (candidates.Count + MaxSeries - 1) / MaxSeries;
        var sample = candidates.Where((_, i) => i % stride == 0).ToList();
        var unseen = 0;
        var modeled = 0;
        foreach (var windows in sample)
        {
            pulse();
            var (own, _, end, _) = windows.First();
            var adjusted = new AdjustedSeries(plan, own, own.First + end - 1);
            var values = adjusted.Known?.Remove(own.Values.AsSpan(0, end)) ?? own.Values[..end];
            var start = (int)(end - year);
            var departure = DepartureOf(values, start);
            if (
                !adjusted.IsIntermittent
                && departure > MinEffect
                && windows.All(origin =>
                    departure > MinRatio * DepartureOf(values, origin.Position + 1)
                )
            )
            {
                unseen++;
                if (
                    2 * DepartureOf(adjusted.Values.ToArray(), start) < departure
                    || (plan.Seasons[^1] >= year - 1 && end >= 2 * year)
                )
                    modeled++;
            }
        }
        if (unseen == 0 || unseen < MinFraction * sample.Count)
            return null;

        return Warn(
            plan.Target,
            $"A year before the next steps, {unseen} of {sample.Count} checked series had a peak or a dip unlike any in the backtest windows, so the scores and the interval were not tested on one. "
                + (
                    2 * modeled > unseen
                        ? $"The forecast repeats it as a yearly season. To test that, set 'backtests: {(year + plan.Horizon - 1) / plan.Horizon}'."
                        : "The forecast may not repeat it. If it recurs, mark its dates in a column under 'known'."
                )
        );
    }

    /// <summary>Returns how far a horizon's values are at most from the earlier ones in their phase, as a fraction of the level.</summary>
    private double DepartureOf(double[] values, int start)
    {
        var period = plan.Grid!.Length() < TimeGrid.Week ? plan.Seasons[0] : 1;
        var first = Math.Max(0, start - (MinReferenceSteps * period));
        var level = SeriesMath.MeanDistance(values.AsSpan(first..start), 0);
        var usual = Enumerable
            .Range(first, start - first)
            .ToLookup(i => i % period, i => values[i]);
        return Enumerable
            .Range(start, plan.Horizon)
            .Select(i => Math.Abs(values[i] - Filters.Median(usual[i % period])) / level)
            .Where(departure => !double.IsNaN(departure))
            .DefaultIfEmpty()
            .Max();
    }
}
