using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Serving.Forecasts;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Console.Models.Forecasts;

/// <summary>Reads the plot of one series of a forecast.</summary>
public sealed class SeriesPlotReader(
    SeriesHistories histories,
    ForecastService forecaster,
    ModelPredictor models
)
{
    /// <summary>Plots a series, or the dataset's first if none is named.</summary>
    /// <param name="values">The values of the series columns.</param>
    /// <exception cref="InvalidInputException">The history cannot be read.</exception>
    public async Task<SeriesPlot> ReadAsync(
        ModelVersionSnapshot version,
        IReadOnlyList<string> values,
        CancellationToken cancellationToken
    )
    {
        var plan = await histories.GetPlanAsync(version.Id, cancellationToken);
        var table = await histories.GetTableAsync(version.Id, cancellationToken);
        var key =
            values.Count > 0 && values.Count == plan.SeriesInputs().Count
                ? SeriesTable.KeyOf(values)
                : table.Series.Keys.FirstOrDefault("");
        var keys = plan.SeriesInputs()
            .Select(
                (input, i) =>
                    (
                        input.Column ?? input.Name,
                        SeriesTable.PartsOf(key).ElementAtOrDefault(i) ?? ""
                    )
            )
            .ToList();
        if (!table.Series.TryGetValue(key, out var series))
            return new(
                keys,
                [],
                "",
                [table.Problems.GetValueOrDefault(key, "The dataset has no such series.")]
            );

        var covariates = version
            .Signature.Inputs.Skip(plan.Keys.Count)
            .SkipLast(1)
            .ToDictionary(input => input.Column ?? input.Name, TypicalValueOf);
        var forecast = await ForecastAsync(
            version.Id,
            new ForecastRequest
            {
                Series = keys.ToDictionary(),
                Known = [.. Enumerable.Repeat(covariates, plan.Horizon)],
            },
            cancellationToken
        );
        var backtest = (await histories.GetBacktestsAsync(version, cancellationToken)).WindowOf(
            key
        );

        string?[] notes =
        [
            forecast.Note,
            backtest.Length == 0 ? "This series was not backtested." : null,
            covariates.Count > 0
                ? $"The forecast assumes typical values of {string.Join(", ", covariates.Keys)}."
                : null,
        ];
        var lines = new ForecastLines(plan, table.Grid, series, forecast);
        return new(keys, lines.CloseUp(backtest), plan.Columns()[0], [.. notes.OfType<string>()])
        {
            Overview = lines.Overview(),
            TimeOf = step => table.Grid.Format(table.Grid.TimeOf(series.Last + step)),
        };
    }

    private static string? TypicalValueOf(TensorSignature input) =>
        input.ImputedValue
        ?? (
            input.Values is [var first, ..] ? first
            : input.AllowsMissing ? null
            : "0"
        );

    private async Task<SeriesForecast> ForecastAsync(
        ModelVersionId version,
        ForecastRequest request,
        CancellationToken cancellationToken
    )
    {
        var route = await models.RouteAsync(
            new InferenceCall(version.Name, $"{version.Version}") { IsUnmonitored = true },
            cancellationToken
        );
        return await forecaster.ForecastAsync(
            route,
            request,
            rows => models.PredictAsync(route, rows, cancellationToken),
            cancellationToken
        );
    }
}
