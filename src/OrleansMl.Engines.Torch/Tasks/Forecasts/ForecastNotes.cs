using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Methods;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>Tells the user what a forecast's training found and chose.</summary>
internal static class ForecastNotes
{
    public static IEnumerable<string> Of(
        ForecastRows rows,
        BacktestWindows windows,
        BacktestScores scores,
        Combination combination,
        int intermittent,
        IEnumerable<string> known
    )
    {
        var plan = rows.Plan;
        var table = rows.Table;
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
        if (plan.HasYearlySeason)
            yield return "Found a yearly season. Each series gets it as far as its own years agree.";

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

        if (intermittent < tested)
            yield return $"The forecast is {Describe(combination.Regular)}.";
        if (intermittent > 0)
            yield return $"In {intermittent:N0} of {tested:N0} series, over a third of the values are 0. Their forecast is the expected value, chosen by squared error: {Describe(combination.Intermittent)}. MASE would favor a forecast of 0, so rmse decides comparisons if most series are like this.";

        var regressed = plan.Regressors?.Select(term => plan.Known![term.Column].Input.Column)
            ?? [];
        var others = string.Join(", ", known.Except(regressed).Select(column => $"'{column}'"));
        if (others.Length > 0)
            yield return $"Only trees read {others}, so any effect is limited to their weight in the forecast.";
    }

    private static string Describe(Blend blend) =>
        string.Join(
            " + ",
            ForecastMethods
                .All.Where(method => blend.Weights[(int)method] > 0)
                .Select(method =>
                    $"{blend.Weights[(int)method]:0.##} × {ForecastMethods.KeyOf(method)}"
                )
        );
}
