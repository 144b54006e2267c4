using OrleansMl.Console.Charts;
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
    Forecaster forecaster,
    ModelPredictor models
)
{
    private const int MaxHistory = 1_000;
    private const int ShownHorizons = 4;
    private const int ShownSeasons = 2;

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
            values.Count > 0 && values.Count == plan.Keys.Count - 1
                ? SeriesTable.KeyOf(values)
                : table.Series.Keys.FirstOrDefault("");
        var keys = plan
            .Keys.Skip(1)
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
        return new(
            keys,
            LinesOf(plan, series, backtest, forecast),
            plan.Columns()[0],
            [.. notes.OfType<string>()]
        )
        {
            TimeOf = step => table.Grid.Format(table.Grid.TimeOf(series.Last + step)),
        };
    }

    private static ChartSeries[] LinesOf(
        ForecastPlan plan,
        TimeSeries series,
        BacktestPoint[] backtest,
        SeriesForecast forecast
    )
    {
        // Readers check a forecast against the same period of last year.
        var year = plan.Grid!.StepsPerYear() + plan.Horizon;
        int[] lengths =
        [
            ShownHorizons * plan.Horizon,
            ShownSeasons * plan.Seasons[^1],
            year <= MaxHistory ? (int)year : 0,
        ];
        var history = series
            .Values.Select((value, i) => new ChartPoint(i + 1 - series.Values.Length, value))
            .TakeLast(Math.Min(MaxHistory, lengths.Max()))
            .Where(point => double.IsFinite(point.Y));
        return
        [
            new("history", [.. history]),
            new(
                "backtest",
                [
                    .. backtest.Select(point => new ChartPoint(
                        point.Index - series.Last,
                        point.Forecast
                    )),
                ]
            ),
            LineOf("forecast", point => point.Value),
            LineOf($"{100 * plan.Interval:0.#}% interval, lower", point => point.Lower) with
            {
                Style = 12,
            },
            LineOf("upper", point => point.Upper) with
            {
                Style = 12,
            },
        ];

        ChartSeries LineOf(string name, Func<ForecastPoint, double> value) =>
            new(
                name,
                [.. forecast.Points.Select((point, i) => new ChartPoint(i + 1, value(point)))]
            );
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
