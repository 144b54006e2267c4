using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>Tells the user what a forecast's training found and chose.</summary>
internal static class ForecastNotes
{
    public static IEnumerable<string> Of(
        ForecastRows rows,
        BacktestWindows windows,
        BacktestScores scores,
        Combination combination
    )
    {
        var (plan, table) = (rows.Plan, rows.Table);
        var seasons = plan.Seasons is [1]
            ? "no season"
            : $"{(plan.Seasons.Count > 1 ? "seasons" : "a season")} of {string.Join(" and ", plan.Seasons)} steps";
        yield return $"Found {table.Series.Count:N0} series with a step of {plan.Grid!.Describe()} and {seasons}, until {plan.Grid.Format(plan.Grid.TimeOf(table.Last))}.";

        if (table.FindScaleSeason() != plan.Seasons[0])
            yield return $"MASE divides by the mean change over {Plurals.Count(table.FindScaleSeason(), "step")}, as detected in the data, so that versions with different seasons have the same scale.";
        foreach (var note in table.Notes)
            yield return note;
        if (rows.IgnoresSplits)
            yield return "The dataset is not split by this time column alone, so the forecast ignores its splits and is trained on all rows.";
        if (rows.IsIntermittent)
            yield return "Most values are 0, so the forecast is their expected value, and methods were chosen by squared error. MASE would favor a forecast of 0; compare rmse instead.";

        var tested = windows.Origins.DistinctBy(origin => origin.Series.Key).Count();
        var compared = plan
            .Methods.Select(method =>
                (Key: ForecastMethods.KeyOf(method), Mase: scores.MaseOf(method))
            )
            .Where(method => method.Mase is not null)
            .Select(method => $"{method.Key} {method.Mase:0.###}")
            .ToList();
        yield return $"The cross_validation scores are those of a backtest on the last {Plurals.Count(windows.Count, "window")} of {Plurals.Count(plan.Horizon, "step")}"
            + (tested < table.Series.Count ? $", in {tested:N0} of the series." : ".")
            + (
                compared.Count > 0
                    ? $" MASE of each method alone: {string.Join(", ", compared)}."
                    : " MASE is undefined, because no series changes from one season to the next."
            );
        if (compared.Count > 0 && compared.Count < plan.Methods.Count)
            yield return "The series are too short to train trees.";

        var chosen = ForecastMethods
            .All.Where(method => combination.Weights[(int)method] > 0)
            .ToList();
        yield return $"The forecast is {string.Join(" + ", chosen.Select(method => $"{combination.Weights[(int)method]:0.##} × {ForecastMethods.KeyOf(method)}"))}.";
        if (rows.Covariates is not null && !chosen.Intersect(ForecastMethods.Global).Any())
            yield return "Only trees read the known columns, so these have no effect on this forecast.";
    }
}
