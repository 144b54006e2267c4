using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Engines.Torch.Tests.Datasets;

namespace OrleansMl.Engines.Torch.Tests.Forecasts;

public sealed class IntermittentTests
{
    private const int Days = 400;
    private const int Horizon = 28;
    private const string Settings = "horizon: 28, methods: [exponential_smoothing, theta]";

    /// <summary>A Monday.</summary>
    private static readonly DateTime Start = new(2024, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly Random _random = new(3);

    [Theory]
    [InlineData("step: day")]
    [InlineData("gaps: zero")]
    public void A_day_without_transactions_counts_as_zero(string setting)
    {
        var sales = Draw(8, (_, _) => Sale(0.27));

        using var model = new TrainedForecast(ToList(sales), $"{Settings}, {setting}");

        var totals = sales.Select((_, item) => model.Next(item).Sum(point => point.Value));
        Assert.Equal(0.27 * 10 * Horizon, totals.Average(), tolerance: 15);
    }

    [Theory]
    [InlineData(1, 0.27, "", "'gaps: zero'")]
    [InlineData(1, 0.8, ", duplicates: sum", "'gaps: zero'")]
    [InlineData(20, 0.27, "", "The series '0'")]
    [InlineData(1, 0.27, ", step: day, known: [known]", "known columns")]
    public void Many_gaps_need_a_setting(int items, double chance, string settings, string error)
    {
        var sales = ToList(Draw(items, (item, _) => Sale(item == 0 ? chance : 1)))
            .Number("known", row => row % 3);

        var rejection = Assert.Throws<InvalidInputException>(() =>
            new TrainedForecast(sales, Settings + settings)
        );

        Assert.Contains(error, rejection.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gaps: missing")]
    [InlineData("step: day, gaps: missing")]
    [InlineData("step: day, duplicates: mean")]
    public void Many_gaps_stay_unknown_on_request_and_among_means(string settings)
    {
        var readings = ToList(Draw(1, (_, _) => Sale(0.27)));

        using var model = new TrainedForecast(readings, $"{Settings}, {settings}");

        Assert.Equal(10, model.Next(0).Average(point => point.Value), tolerance: 2);
    }

    [Fact]
    public void Gaps_among_values_far_above_zero_need_no_setting()
    {
        var readings = ToList(Draw(3, (_, _) => Sale(0.8) > 0 ? _random.Next(600, 1400) : 0));

        using var model = new TrainedForecast(readings, Settings);

        Assert.Equal(1000, model.Next(0).Average(point => point.Value), tolerance: 100);
    }

    [Theory]
    [InlineData(0.8, 499, 500)]
    [InlineData(0.8, 1, 900)]
    [InlineData(0.27, 600, 1400)]
    public void Gaps_among_large_sales_need_a_setting(double chance, int min, int max)
    {
        var sales = ToList(Draw(3, (_, _) => Sale(chance) > 0 ? _random.Next(min, max) : 0));

        Assert.Throws<InvalidInputException>(() => new TrainedForecast(sales, Settings));
    }

    [Fact]
    public void A_stationary_series_gets_its_plain_quantiles()
    {
        var sales = Draw(40, (_, _) => Sale(0.1));

        using var model = new TrainedForecast(ToTable(sales), $"{Settings}, seasons: [1]");

        var plain = sales.Select(values => values[..Days].Order().ElementAt((9 * Days / 10) - 1));
        var others = plain.Where((upper, item) => model.Next(item)[0].Upper != upper);
        Assert.InRange(others.Count(), 0, 4);
    }

    [Fact]
    public void Closed_days_holidays_and_an_outage_need_no_setting_but_a_closed_day_has_no_forecast()
    {
        var sales = ToList(
            Draw(1, (_, day) => day % 7 == 6 || day is > 100 and < 200 ? 0 : Sale(0.97))
        );
        using var model = new TrainedForecast(
            sales.Number("known", row => row % 3),
            $"{Settings}, known: [known]"
        );

        Assert.Equal(6, model.Next(0, [.. Enumerable.Repeat("1", 7)]).Count);
        Assert.Throws<InvalidInputException>(() => Forecast(model.Plan));
        Forecast(model.Plan with { AssumesGaps = false });

        void Forecast(ForecastPlan plan) =>
            ForecastContext.CreateInput(plan, model.Table, [("0", TimeOf(405))], sent: null);
    }

    [Fact]
    public void A_sent_list_of_sales_is_rejected_by_a_model_of_complete_rows()
    {
        using var model = new TrainedForecast(ToTable(Draw(1, (_, _) => Sale(0.27))), Settings);
        var history = Enumerable
            .Range(0, 30)
            .Select(i => new SeriesValue
            {
                Time = $"{Start.AddDays(3 * i):yyyy-MM-dd}",
                Value = 10,
            });

        Assert.Throws<InvalidInputException>(() =>
            model.Next(TrainedForecast.RequestFor(0) with { History = [.. history] })
        );
    }

    [Theory]
    [InlineData("horizon: 28", 0.8)]
    [InlineData(Settings + ", interval: 0.95", 0.95)]
    public void The_interval_of_every_intermittent_series_covers_its_values(
        string settings,
        double interval
    )
    {
        var sales = Draw(25, (item, _) => Sale(0.03 + (0.03 * item)));

        using var model = new TrainedForecast(ToTable(sales), settings);

        double[] covered = [.. sales.Select((values, item) => Coverage(model.Next(item), values))];
        Assert.InRange(covered.Average(), interval - 0.03, 1);
        Assert.InRange(covered.Min(), 0.7, 1);
        Assert.InRange(
            model.Outcome.Evaluations[0].Metrics["interval_coverage"],
            interval - 0.03,
            1
        );
        Assert.DoesNotContain(model.Outcome.Warnings ?? [], warning =>
            warning.Code == TrainingWarningCodes.Coverage
        );
    }

    [Fact]
    public void An_intermittent_series_whose_rows_are_late_keeps_its_interval()
    {
        var sales = Draw(5, (_, _) => Sale(0.4));
        Array.Clear(sales[0], Days - 21, 21);

        using var model = new TrainedForecast(ToList(sales), $"{Settings}, gaps: zero");

        Assert.All(model.Next(0), point => Assert.Equal((0, true), (point.Lower, point.Upper > 9)));
    }

    [Fact]
    public void Intervals_follow_weekdays_launches_and_discontinued_items()
    {
        var sales = Draw(3, (item, day) => item switch
            {
                0 => Sale(day % 7 < 2 ? 0.7 : 0),
                1 => Sale(day < 300 ? 0 : 1),
                _ => Sale(day < 200 ? 0.5 : 0),
            });

        using var model = new TrainedForecast(ToTable(sales), $"{Settings}, seasons: [7]");

        Assert.All(model.Next(0), (point, i) => Assert.Equal((Days + i) % 7 < 2, point.Upper > 0));
        Assert.All(model.Next(1), point => Assert.InRange(point.Lower, 2, 10));
        Assert.All(model.Next(2), point => Assert.Equal(0, point.Upper));
    }

    [Fact]
    public void Known_columns_widen_the_interval_and_explain_zeros()
    {
        int[] known = [.. Enumerable.Range(0, Days + Horizon).Select(_ => _random.Next(6) / 5)];
        var sales = Draw(2, (item, day) => (item, known[day]) switch
            {
                (0, 0) => Sale(0.3),
                (0, _) => 4 * Sale(0.8),
                (_, 0) => 100 + Sale(1),
                _ => 0,
            });

        using var model = new TrainedForecast(
            ToTable(sales).Boolean("known", row => known[row % Days] == 1),
            $"{Settings}, known: [known]"
        );

        var promoted = model.Next(0, "false", "true");
        var closed = model.Next(1, "false", "true");
        Assert.InRange(promoted[1].Upper, promoted[0].Upper + 10, 100);
        Assert.InRange(closed[0].Lower, 90, 110);
        Assert.InRange(closed[1].Upper, 0, 30);
    }

    [Fact]
    public void A_run_with_the_previous_defaults_writes_a_model_that_the_previous_release_serves()
    {
        var sales = ToList(Draw(1, (_, _) => Sale(0.27)));

        using var model = new TrainedForecast(
            sales,
            $"{Settings}, step: day",
            revision: DefaultsRevisions.Previous
        );

        Assert.Equal(GapValue.Missing, model.Plan.Gaps);
        Assert.Equal(
            HistoryFeatures.IntervalOf(model.Plan).IsSet,
            HistoryFeatures.WidthOf(model.Plan)
        );
        Assert.Equal(Horizon, model.Next(0).Count);
    }

    private static double Coverage(IReadOnlyList<ForecastPoint> points, double[] values) =>
        points
            .Zip(values[Days..], (point, value) => point.Lower <= value && value <= point.Upper)
            .Average(isCovered => isCovered ? 1 : 0);

    private static long TimeOf(int day) =>
        (Start.AddDays(day) - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <summary>Lists only the days with sales.</summary>
    private static MemoryDataset ToList(double[][] sales) => ToTable(sales, hasZeros: false);

    private static MemoryDataset ToTable(double[][] sales, bool hasZeros = true)
    {
        var rows = sales
            .SelectMany((values, item) => values[..Days].Select((units, day) => (item, day, units)))
            .Where(row => hasZeros || row.units != 0)
            .ToList();
        return new MemoryDataset(rows.Count)
            .Integer("item", row => rows[row].item)
            .Date("day", row => TimeOf(rows[row].day))
            .Number("units", row => rows[row].units);
    }

    /// <summary>Draws each item's history, and the horizon after it.</summary>
    private static double[][] Draw(int items, Func<int, int, double> units) =>
        [
            .. Enumerable
                .Range(0, items)
                .Select(item =>
                    Enumerable.Range(0, Days + Horizon).Select(day => units(item, day)).ToArray()
                ),
        ];

    private double Sale(double chance) => _random.NextDouble() < chance ? _random.Next(7, 14) : 0;
}
