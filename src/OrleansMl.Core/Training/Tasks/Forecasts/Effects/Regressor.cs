using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>A term of the regression on the known columns.</summary>
/// <param name="Column">The position among the plan's known columns.</param>
/// <param name="Knot">The category that the term indicates, or the number below which it is constant.</param>
public sealed record Regressor(int Column, float Knot, bool IsIndicator)
{
    private const int MaxTerms = 40;
    private const int MinValuesForKnot = 10;
    private const int MinRowsForTrees = 2_000;
    private const double MaxHourlyChanges = 0.3;

    /// <summary>Series have levels of their own if these explain more than this fraction of a column's variance.</summary>
    private const double MaxBetweenSeries = 0.25;

    /// <summary>The mean over all series.</summary>
    public double Mean { get; init; }

    /// <summary>The distance between the smallest and the largest value, in the unit of the coefficient.</summary>
    public double Range { get; init; }

    /// <summary>Whether each series has its own level, as with prices. The coefficient then refers to the series' mean.</summary>
    public bool IsRelative { get; init; }

    /// <summary>Evaluates the term; NaN if its column's value is missing.</summary>
    public double Of(float value) =>
        !float.IsFinite(value) ? double.NaN
        : IsIndicator ? Convert.ToDouble(value == Knot)
        : Math.Max(value, Knot);

    /// <summary>Chooses a term for each flag and number, a second slope above a number's mean, and a term for each further category.</summary>
    internal static IReadOnlyList<Regressor> Choose(
        ForecastPlan plan,
        IReadOnlyList<(TimeSeries Series, int Length)> series
    ) =>
        [
            .. Enumerable
                .Range(0, plan.Known!.Count)
                .SelectMany(column => ChooseFor(plan, column, series).Index())
                .OrderBy(term => term.Index)
                .Select(term => term.Item)
                .Take(MaxTerms),
        ];

    private static IEnumerable<Regressor> ChooseFor(
        ForecastPlan plan,
        int column,
        IReadOnlyList<(TimeSeries Series, int Length)> series
    )
    {
        var bySeries = series
            .Select(each =>
                Enumerable
                    .Range(0, each.Length)
                    .Select(i => each.Series.KnownAt(plan, i, column))
                    .Where(float.IsFinite)
                    .ToArray()
            )
            .Where(values => values.Length > 0)
            .ToList();
        if (bySeries.TrueForAll(values => values.Min() == values.Max()))
            return [];

        float[] all = [.. bySeries.SelectMany(values => values)];

        // The effect of a column such as the weather depends on the time of day. Trees have the rows to learn that, and every window tests it.
        var changes = all.Zip(all.Skip(1)).Count(pair => pair.First != pair.Second);
        if (
            plan.Grid!.Unit is not TimeUnit.Count
            && plan.Grid.Length() < TimeGrid.Day
            && changes > MaxHourlyChanges * all.Length
            && all.Length >= MinRowsForTrees
        )
            return [];

        if (plan.Known![column].Input.Transform is CategoryTransform)
            return all.CountBy(value => value)
                .OrderByDescending(category => category.Value)
                .Skip(1)
                .Select(category => new Regressor(column, category.Key, IsIndicator: true)
                {
                    Mean = (double)category.Value / all.Length,
                    Range = 1,
                });

        var mean = all.Average();
        var between = bySeries.Sum(values => values.Length * Math.Pow(values.Average() - mean, 2));
        var isRelative =
            all.Min() > 0
            && between > MaxBetweenSeries * all.Sum(value => Math.Pow(value - mean, 2));
        var linear = new Regressor(column, float.MinValue, IsIndicator: false)
        {
            Mean = mean,
            Range = bySeries.Max(values =>
                ((double)values.Max() - values.Min()) / (isRelative ? values.Average() : 1)
            ),
            IsRelative = isRelative,
        };
        return isRelative || !all.Distinct().Skip(MinValuesForKnot).Any()
            ? [linear]
            :
            [
                linear,
                linear with
                {
                    Knot = mean,
                    Mean = all.Average(value => Math.Max(value, mean)),
                },
            ];
    }
}
