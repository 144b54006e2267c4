using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Engines.Torch.Tests.Datasets;

namespace OrleansMl.Engines.Torch.Tests.Forecasts;

public sealed class DemandTests
{
    private const string WithKnown = "horizon: 14, known: [known]";

    private static readonly DateTime End = new(2024, 11, 30, 0, 0, 0, DateTimeKind.Utc);
    private static readonly int[] Week = [18, 0, 2, 4, 6, 10, 30];

    private readonly Random _random = new(7);

    [Theory]
    [InlineData(1430, 1, 1, 24, 3)]
    [InlineData(800, 1, 10, 12, 2)]
    [InlineData(1100, 1, 25, 26, 0)]
    [InlineData(205, 7, 1, 31, 3)]
    public void A_yearly_peak_recurs_in_the_series_that_had_it(
        int steps,
        int days,
        int from,
        int to,
        double factor
    )
    {
        using var model = new TrainedForecast(
            Sales(2, steps, (item, day) => Noisy(Expected(item, day)), days),
            $"horizon: {28 / days}, backtests: 3"
        );

        for (var item = 0; item < 2; item++)
            AssertNear(
                model.Next(item),
                step => Expected(item, End.AddDays(step * days)),
                tolerance: 0.15
            );
        Assert.Contains(
            "repeats it",
            Assert.Single(BlindSpots(model)).Message,
            StringComparison.Ordinal
        );

        double Expected(int item, DateTime day) =>
            Usual(day)
            * (item == 0 && day.Month == 12 && day.Day >= from && day.Day <= to ? factor : 1);
    }

    [Fact]
    public void A_peak_of_only_one_year_is_reported_but_not_repeated()
    {
        using var model = new TrainedForecast(
            Sales(1, 1200, (_, day) =>
                Noisy(Usual(day) * (day is { Year: 2023, Month: 12 } ? 3 : 1))
            ),
            "horizon: 14, methods: [theta]"
        );

        AssertNear(model.Next(0), step => Usual(End.AddDays(step)));
        Assert.Contains(
            "may not repeat",
            Assert.Single(BlindSpots(model)).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("false", "true")]
    [InlineData("none", "flyer")]
    [InlineData("4.5", "3.5")]
    public void A_promotion_before_all_backtests_keeps_its_effect_on_each_series(
        string off,
        string on
    )
    {
        double[] lifts = [3, 3, 1.5];
        var sales = Sales(3, 300, (item, day) => Noisy(Usual(day) * (IsOn(day) ? lifts[item] : 1)));
        sales = on switch
        {
            "true" => sales.Boolean("known", row => IsOn(DayOf(row, 300))),
            "flyer" => sales.Text("known", row => IsOn(DayOf(row, 300)) ? on
                : row % 11 == 0 ? "sign"
                : off),
            _ => sales.Number("known", row => IsOn(DayOf(row, 300)) ? 3.5 : 4.5),
        };
        using var model = new TrainedForecast(sales, WithKnown);

        foreach (var (item, lift) in lifts.Index())
            AssertNear(model.Next(item, off, on, on, on), step =>
                Usual(End.AddDays(step)) * (step > 1 ? lift : 1)
            );
        Assert.Equal("known", Assert.Single(BlindSpots(model)).Column);

        static bool IsOn(DateTime day) => day is { Month: >= 3 and <= 6, Day: <= 3 };
    }

    [Fact]
    public void A_promotion_at_the_end_of_a_stored_or_sent_history_does_not_raise_the_level()
    {
        var sales = Sales(1, 300, (_, day) => Noisy(Usual(day) * (day.Day > 25 ? 3 : 1)))
            .Boolean("known", row => DayOf(row, 300).Day > 25);
        using var model = new TrainedForecast(sales, WithKnown);
        var request = TrainedForecast.RequestFor(0, "false", "false", "true");
        var history = Observations(model.Table.Series["0"].Values);

        SeriesForecast[] forecasts =
        [
            model.Next(request),
            model.Next(request with { History = [.. history] }),
        ];

        Assert.All(forecasts, forecast =>
            AssertNear(forecast.Points, step => Usual(End.AddDays(step)) * (step == 3 ? 3 : 1))
        );
        Assert.Null(forecasts[0].Note);
        Assert.Contains("known columns", forecasts[1].Note, StringComparison.Ordinal);
        Assert.Empty(BlindSpots(model));
    }

    [Fact]
    public void A_history_that_is_sent_with_its_known_columns_gives_the_forecast_of_the_stored_one()
    {
        var sales = Sales(2, 300, (item, day) => Noisy(Usual(day) * (day.Day > 25 ? 3 - item : 1)))
            .Number("known", row => PriceOf(row / 300, DayOf(row, 300)));
        using var model = new TrainedForecast(sales, WithKnown);
        var request = TrainedForecast.RequestFor(1, "20", "20", "15");

        var stored = model.Next(request);
        var sent = model.Next(With("known", day => $"{PriceOf(1, day)}"));

        Assert.Equal(stored.Points, sent.Points);
        Assert.Null(sent.Note);
        Assert.Throws<InvalidInputException>(() => model.Next(With("price", _ => "20")));
        Assert.Throws<InvalidInputException>(() => model.Next(With("known", _ => "cheap")));

        static int PriceOf(int item, DateTime day) => (day.Day > 25 ? 3 : 4) * (1 + (4 * item));

        ForecastRequest With(string column, Func<DateTime, string> cell) =>
            request with
            {
                History =
                [
                    .. Observations(model.Table.Series["1"].Values)
                        .Select(
                            (each, row) =>
                                each with
                                {
                                    Known = new Dictionary<string, string?>
                                    {
                                        [column] = cell(DayOf(row, 300)),
                                    },
                                }
                        ),
                ],
            };
    }

    [Theory]
    [InlineData(1, "Treated as unknown")]
    [InlineData(0.02, "Read as a real value")]
    public void Minus_one_in_a_series_with_zeros_is_noted_and_leaves_the_forecast(
        double size,
        string note
    )
    {
        var sales = Sales(1, 300, (_, day) =>
            day.DayOfWeek is DayOfWeek.Sunday ? 0 : Noisy(size * Usual(day))
        );
        using var model = new TrainedForecast(sales, "horizon: 7");
        double[] values = [.. model.Table.Series["0"].Values[..^1], -1];

        var forecast = model.Next(
            TrainedForecast.RequestFor(0) with
            {
                History = [.. Observations(values)],
            }
        );

        var clean = model.Next(0);
        AssertNear(forecast.Points, step => clean[step - 1].Value, tolerance: 0.03);
        Assert.Contains(note, forecast.Note, StringComparison.Ordinal);
    }

    [Fact]
    public void A_forecast_runs_on_the_synthetic_inputs_of_a_warm_up()
    {
        var sales = Sales(1, 100, (_, day) => Noisy(Usual(day)))
            .Boolean("known", row => row % 9 == 0);
        using var model = new TrainedForecast(sales, WithKnown);

        Assert.Null(model.FindWarmUpError());
    }

    [Theory]
    [InlineData(2, 1.5, -9999, 1)]
    [InlineData(2, 1.5, 200, 5)]
    [InlineData(8000, 6000, -9999, 1)]
    [InlineData(0, 0.2, 20, 1)]
    [InlineData(1, 100, -9999, 1)]
    public void Wrong_known_values_are_noted_and_leave_the_effect(
        double off,
        double on,
        double wrong,
        int rows
    )
    {
        var sales = Sales(2, 300, (_, day) => Noisy(Usual(day) * (day.Day <= 2 ? 2 : 1)))
            .Number("known", row => row < 300 && row >= 300 - rows ? wrong
                : DayOf(row, 300).Day <= 2 ? on
                : off);
        using var model = new TrainedForecast(sales, WithKnown);

        AssertNear(model.Next(0, $"{off}", $"{on}"), step => step * Usual(End.AddDays(step)));
        Assert.Contains(model.Table.NoteOn("0"), model.Outcome.Notes);
        Assert.Empty(model.Table.NoteOn("1"));
        Assert.Null(model.Next(TrainedForecast.RequestFor(1, $"{off}", $"{on}")).Note);

        var request = TrainedForecast.RequestFor(1, $"{off}", $"{wrong}");
        Assert.Contains($"{wrong}", model.Next(request).Note, StringComparison.Ordinal);
    }

    [Fact]
    public void A_few_appended_days_do_not_make_months_daily()
    {
        var months = Rows(60, DateTime.UnixEpoch.AddMonths);
        var days = Rows(5, day => DateTime.UnixEpoch.AddMonths(59).AddDays(day + 10));
        using var model = new TrainedForecast(months, "horizon: 3, methods: [theta]");
        var reader = new SeriesReader(model.Plan);
        foreach (var (import, dataset) in new[] { months, days }.Index())
        foreach (var batch in dataset.ReadShard("0", [], [.. reader.Columns]))
            reader.Add(batch, import + 1);

        var table = reader.ToTable(reader.DetectGrid());

        Assert.Equal(60, table.Steps);
        Assert.Contains(table.Notes, note => note.Contains("5 rows", StringComparison.Ordinal));

        MemoryDataset Rows(int count, Func<int, DateTime> date) =>
            new MemoryDataset(count)
                .Integer("item", _ => 0)
                .Date("day", row => TimeOf(date(row)))
                .Number("units", _ => Noisy(100));
    }

    [Fact]
    public void Constant_short_and_new_series_and_missing_prices_have_forecasts()
    {
        var sales = Sales(4, 100, (item, day) => item switch
                {
                    0 => 0,
                    1 => 5,
                    2 => day == End ? 7 : double.NaN,
                    _ => Noisy(100),
                })
            .Number("known", row => row % 9 == 0 ? double.NaN : 4 + _random.NextDouble());
        using var model = new TrainedForecast(sales, WithKnown);

        foreach (var (item, level) in new[] { 0, 5, 7, 100, 33 }.Index())
            AssertNear(model.Next(item, "4.2", "", "1e30"), _ => level, tolerance: 0.2);
    }

    [Theory]
    [InlineData("horizon: 14")]
    [InlineData("horizon: 14, methods: [trees]")]
    public void Slow_items_get_their_mean_and_their_floor_among_other_series(string settings)
    {
        var sales = Sales(17, 200, (item, day) => item switch
            {
                < 8 => _random.NextDouble() < 0.2 ? 10 : 0,
                < 16 => Noisy(Usual(day)),
                _ => -Noisy(100),
            });
        using var model = new TrainedForecast(sales, settings);

        var slow = Enumerable.Range(0, 8).SelectMany(item => model.Next(item)).ToList();
        Assert.InRange(slow.Average(point => point.Value), 1.6, 2.4);
        Assert.Equal(0, slow.Min(point => point.Lower));
        Assert.InRange(slow.Average(point => point.Upper), 8, 13);
        AssertNear(model.Next(16), _ => -100);
        Assert.Contains(model.Outcome.Notes, note =>
            note.Contains("8 of 17 series", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("horizon: 12", 0.03)]
    [InlineData("horizon: 12, methods: [arima]", 0.02)]
    [InlineData("horizon: 12, methods: [holt_winters]", 0.06)]
    public void Monthly_growth_continues(string settings, double tolerance)
    {
        var sales = new MemoryDataset(96)
            .Integer("item", _ => 0)
            .Date("day", month => TimeOf(DateTime.UnixEpoch.AddMonths(month)))
            .Number("units", month => Noisy(Expected(month)));
        using var model = new TrainedForecast(sales, settings);

        AssertNear(model.Next(0), step => Expected(95 + step), tolerance);

        static double Expected(int month) =>
            5_000 * Math.Pow(1.015, month) * (1 + (0.2 * Math.Sin(Math.Tau * month / 12)));
    }

    [Fact]
    public void A_stored_plan_that_adjusts_no_series_gets_the_input_that_its_model_reads()
    {
        using var model = new TrainedForecast(
            Sales(1, 100, (_, day) => Noisy(Usual(day))),
            "horizon: 7"
        );

        var stored = model.Plan with { AdjustsSeries = false, HasEmpiricalIntervals = false };

        Assert.Equal("history_6d9072fc", stored.HistoryInput());
        Assert.Equal(74, HistoryFeatures.WidthOf(stored));
    }

    private static double Usual(DateTime day) => 100 + Week[(int)day.DayOfWeek];

    private static DateTime DayOf(int row, int steps, int days = 1) =>
        End.AddDays(days * ((row % steps) + 1 - steps));

    private static IEnumerable<SeriesValue> Observations(double[] values) =>
        values.Select(
            (value, row) =>
                new SeriesValue { Time = $"{DayOf(row, values.Length):yyyy-MM-dd}", Value = value }
        );

    private static long TimeOf(DateTime day) =>
        (day - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    private static MemoryDataset Sales(
        int items,
        int steps,
        Func<int, DateTime, double> units,
        int days = 1
    ) =>
        new MemoryDataset(items * steps)
            .Integer("item", row => row / steps)
            .Date("day", row => TimeOf(DayOf(row, steps, days)))
            .Number("units", row => units(row / steps, DayOf(row, steps, days)));

    private static IEnumerable<TrainingWarning> BlindSpots(TrainedForecast model) =>
        model.Outcome.Warnings!.Where(warning =>
            warning.Code == TrainingWarningCodes.UnrepresentativeBacktest
        );

    private static void AssertNear(
        IReadOnlyList<ForecastPoint> points,
        Func<int, double> expected,
        double tolerance = 0.1
    ) =>
        Assert.All(points, (point, i) =>
            Assert.Equal(expected(i + 1), point.Value, 1 + (tolerance * Math.Abs(expected(i + 1))))
        );

    private double Noisy(double mean) =>
        Math.Round(mean + (Math.Sqrt(mean) * ((2 * _random.NextDouble()) - 1)));
}
