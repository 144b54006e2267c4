using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;
using OrleansMl.Core.Training.Tasks.Forecasts.Methods;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>The series that a forecast is trained on.</summary>
/// <param name="Plan">The plan, with the grid, the seasons and the lags.</param>
/// <param name="Table">All series.</param>
/// <param name="Fitted">Each series, with the number of its values before the test rows.</param>
/// <param name="Covariates">The encoded covariates of the rows; null if there are none.</param>
internal sealed record ForecastRows(
    ForecastPlan Plan,
    SeriesTable Table,
    IReadOnlyList<(TimeSeries Series, int Length)> Fitted,
    TrainingTables? Covariates
)
{
    /// <summary>Whether the dataset has splits that are not periods, and that training therefore ignores.</summary>
    public bool IgnoresSplits { get; private init; }

    /// <summary>Reads the dataset.</summary>
    /// <exception cref="InvalidInputException">A series does not fit a regular grid.</exception>
    public static ForecastRows Load(
        TrainingPlan plan,
        DatasetManifest dataset,
        CheckedTables tables,
        Action pulse
    )
    {
        var forecast = (ForecastPlan)plan.Model.Heads[0].Task!;
        forecast = forecast with { Known = KnownColumn.Choose(plan.Model) };

        var reader = new SeriesReader(forecast);
        foreach (var (batch, import) in tables.Read([.. reader.Columns, .. reader.Known.Columns]))
        {
            pulse();
            reader.Add(reader.Known.Take(batch), import);
        }

        var grid = reader.DetectGrid();
        var table = reader.ToTable(grid, keepsRows: true);
        if (table.Problems.Count > 0)
            throw new InvalidInputException(
                table.Problems.First().Value
                    + (
                        table.Problems.Count > 1
                            ? $" {table.Problems.Count:N0} series have such a problem."
                            : ""
                    )
            );

        MissingSteps.Check(forecast, table);
        var hasCovariates = plan.Model.Inputs.Count > 0;
        if (
            hasCovariates
            && forecast.Gaps is GapValue.Zero
            && table.Series.Values.Any(series => series.Rows.Contains(default))
        )
            throw new InvalidInputException(
                "With 'gaps: zero', the steps without a row have no values for the columns under 'known'. Add those rows with the value 0, or remove one of the two settings."
            );

        var isSplitByTime = forecast.UsesSplitsOf(dataset);
        var testStart = isSplitByTime ? table.FindTestStart() : null;
        List<(TimeSeries Series, int Length)> fitted =
        [
            .. table.Series.Values.Select(series =>
                (
                    series,
                    (int)
                        Math.Clamp(
                            testStart - series.First ?? int.MaxValue,
                            0,
                            series.Values.Length
                        )
                )
            ),
        ];

        var values = fitted
            .Where(each => each.Length > 0)
            .Select(each => (ReadOnlyMemory<double>)each.Series.Values.AsMemory(0, each.Length));
        return new(
            forecast.Complete(grid, [.. values]).FitEffects(fitted, pulse),
            table,
            fitted,
            hasCovariates ? tables.LoadAll(plan.Model) : null
        )
        {
            IgnoresSplits =
                !isSplitByTime
                && dataset.Statistics.Any(split => split is { Split: not "train", Rows: > 0 }),
        };
    }
}
