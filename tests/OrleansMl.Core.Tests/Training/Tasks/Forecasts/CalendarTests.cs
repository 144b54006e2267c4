using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Tests.Training.Tasks.Forecasts;

public sealed class CalendarTests
{
    private static readonly DateTime Start = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Theory]
    [InlineData("yyyy-MM", "2025-01")]
    [InlineData("MMM-yy", "Jan-25")]
    [InlineData("MMMM yyyy", "January 2025")]
    [InlineData("yyyy MMM", "2025 Jan")]
    [InlineData("MM/yyyy", "01/2025")]
    [InlineData("M/yy", "1/25")]
    [InlineData("yyyy'M'MM", "2025M01")]
    [InlineData("yyyy年M月", "2025年1月")]
    [InlineData("'FY'yy 'P'MM", "FY25 P01")]
    [InlineData("yyyyMM", "202501")]
    [InlineData("yyMM", "2501")]
    [InlineData("yyyy0MM", "2025001")]
    [InlineData("yyyyMMdd", "20250101")]
    [InlineData("yyyy|M", "2025-1")]
    [InlineData("MMMM|yyyy", "January-2025")]
    public void Months_continue_as_they_are_written(string format, string next)
    {
        var table = Read(Enumerable.Range(0, 60).Select(i => Write(Start.AddMonths(i), format)));

        Assert.Equal(next, Next(table));
        Assert.Equal([12], table.Grid.CalendarCycles());
        Assert.Equal(60, table.Steps);
    }

    [Theory]
    [InlineData("{0}Q{1}", 2022, new[] { 4, 4, 4 }, "2025Q1")]
    [InlineData("Q{1}-{0}", 97, new[] { 4, 4, 4 }, "Q1-00")]
    [InlineData("Q{1}-{0}", 48, new[] { 4, 4, 4 }, "Q1-51")]
    [InlineData("{0}{1}", 2022, new[] { 4, 4, 4 }, "20251")]
    [InlineData("{0}|{1}", 2022, new[] { 4, 4, 4 }, "2025-1")]
    [InlineData("{0}-H{1}", 2022, new[] { 2, 2, 2 }, "2025-H1")]
    [InlineData("{0}-W{1:00}", 2019, new[] { 52, 52 }, "2020-W53")]
    [InlineData("{0}{1:00}", 2020, new[] { 53, 52, 52, 52 }, "202401")]
    [InlineData("{0}|{1}", 2013, new[] { 52, 53, 52 }, "2016-1")]
    [InlineData("{0}|{1}", 2021, new[] { 53, 53, 53, 52 }, "2024-53")]
    [InlineData("{0}-P{1:00}", 2022, new[] { 13, 13, 12 }, "2024-P13")]
    [InlineData("{0}{1:000}", 2023, new[] { 365, 365 }, "2024366")]
    public void Numbered_periods_follow_their_calendar(
        string format,
        int firstYear,
        int[] perYear,
        string next
    )
    {
        var table = Read(
            perYear.SelectMany(
                (count, year) =>
                    Enumerable
                        .Range(1, count)
                        .Select(number =>
                            string.Format(
                                CultureInfo.InvariantCulture,
                                format,
                                firstYear + year,
                                number
                            )
                        )
            )
        );

        Assert.Equal(next, Next(table));
        Assert.Equal(perYear.Sum(), table.Steps);
    }

    [Theory]
    [InlineData("yyyyMMdd", "20200301")]
    [InlineData("yyyy|M|d", "2020-3-1")]
    [InlineData("M/d/yyyy", "3/1/2020")]
    public void Days_continue_into_the_next_month(string format, string next) =>
        Assert.Equal(
            next,
            Next(Read(Enumerable.Range(0, 60).Select(i => Write(Start.AddDays(i), format))))
        );

    [Theory]
    [InlineData(1, 200)]
    [InlineData(2001, 12)]
    [InlineData(1950, 70)]
    [InlineData(200_000, 50)]
    [InlineData(45_001, 300)]
    public void Counts_and_years_stay_integers(int first, int count) =>
        Assert.Equal(
            TimeUnit.Count,
            Read(Enumerable.Range(first, count).Select(i => $"{i}")).Grid.Unit
        );

    [Fact]
    public void Mistyped_and_ambiguous_times_are_rejected()
    {
        var months = Enumerable.Range(0, 60).Select(Start.AddMonths).ToList();

        Assert.Throws<InvalidInputException>(() =>
            Read(months.Select(month => Write(month, "yyyyMM")).Append("202413"))
        );
        Assert.Throws<InvalidInputException>(() =>
            Read(months.Select(month => Write(month, "dd/MM/yyyy")))
        );
        Assert.Throws<InvalidInputException>(() =>
            Read(Enumerable.Range(0, 90).Select(i => Write(Start.AddDays(i), "d-MMM")))
        );
        Assert.Throws<InvalidInputException>(() =>
            Read(months.Select(month => Write(month, "yyyy-MM")), step: "day")
        );
    }

    [Theory]
    [InlineData(1, 1, "2025-02-03")]
    [InlineData(15, -1, "2025-02-14")]
    [InlineData(1, -1, "2025-01-31")]
    public void A_monthly_day_moves_off_the_weekend(int day, int direction, string next)
    {
        var dates = Enumerable
            .Range(0, 61)
            .Select(month =>
                Enumerable
                    .Range(0, 3)
                    .Select(moved => Start.AddMonths(month).AddDays(day - 1 + (direction * moved)))
                    .First(date => date.DayOfWeek is not (DayOfWeek.Saturday or DayOfWeek.Sunday))
            );

        Assert.Equal(next, Next(Read(dates)));
    }

    [Theory]
    [InlineData(new[] { 4, 4, 5 }, 0, 12)]
    [InlineData(new[] { 4, 5, 4 }, 1, 12)]
    [InlineData(new[] { 4 }, 1, 13)]
    [InlineData(new[] { 13 }, 1, 4)]
    public void Fiscal_periods_keep_their_cycle_across_a_53rd_week(
        int[] weeks,
        int extra,
        int season
    )
    {
        List<DateTime> dates = [Start];
        for (var i = 0; i < 62; i++)
            dates.Add(dates[^1].AddDays(7 * (weeks[i % weeks.Length] + (i == 23 ? extra : 0))));

        var table = Read(dates[..60]);

        Assert.Equal(
            dates[60..].Select(date => Write(date, "yyyy-MM-dd")),
            [Next(table), Next(table, 2), Next(table, 3)]
        );
        Assert.Equal([season], table.Grid.CalendarCycles());
        Assert.Equal(60, table.Steps);
    }

    [Fact]
    public void Local_midnights_are_recognized_in_UTC()
    {
        var berlin = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");
        var months = Enumerable
            .Range(0, 60)
            .Select(i =>
                TimeZoneInfo.ConvertTimeToUtc(
                    DateTime.SpecifyKind(Start.AddMonths(i), DateTimeKind.Unspecified),
                    berlin
                )
            );

        Assert.Equal("2025-01-01", Next(Read(months)));
    }

    [Theory]
    [InlineData("month", 182, "2020-07-01", 29)]
    [InlineData("month", 181, "2020-06-01", 29)]
    [InlineData("week", 182, "2020-06-29", 7)]
    [InlineData("week from sunday", 182, "2020-06-28", 7)]
    public void Only_complete_steps_are_summed(string step, int end, string next, double least)
    {
        var table = Read(Enumerable.Range(9, end - 9).Select(i => Start.AddDays(i)), step);

        Assert.Equal(next, Next(table));
        Assert.Equal(least, table.Series[""].Values.Min());
    }

    [Fact]
    public void One_reading_completes_its_month()
    {
        var readings = Enumerable
            .Range(0, 12)
            .Select(i => Start.AddMonths(i).AddDays(i == 11 ? 2 : 10 + i));

        Assert.Equal("2021-01-01", Next(Read(readings, step: "month")));
    }

    private static string Write(DateTime date, string format) =>
        date.ToString(format, CultureInfo.InvariantCulture);

    private static string Next(SeriesTable table, int step = 1) =>
        table.Grid.Format(table.Grid.TimeOf(table.Last + step));

    private static SeriesTable Read(IEnumerable<DateTime> dates, string? step = null) =>
        Read(
            [new ColumnBatch { Integers = [.. dates.Select(DatasetDates.Of)] }],
            ColumnKind.Date,
            step
        );

    /// <param name="times">Each row's cells, separated by a vertical bar.</param>
    private static SeriesTable Read(IEnumerable<string> times, string? step = null)
    {
        var rows = times.Select(time => time.Split('|')).ToList();
        var columns = rows[0]
            .Select(
                (first, i) =>
                    first.All(char.IsAsciiDigit)
                        ? new ColumnBatch
                        {
                            Integers =
                            [
                                .. rows.Select(row =>
                                    long.Parse(row[i], CultureInfo.InvariantCulture)
                                ),
                            ],
                        }
                        : new ColumnBatch { Texts = [.. rows.Select(row => row[i])] }
            );
        return Read([.. columns], ColumnKind.Integer, step);
    }

    private static SeriesTable Read(ColumnBatch[] times, ColumnKind integers, string? step)
    {
        var keys = times.Select(
            (column, i) =>
                new TensorSignature
                {
                    Name = $"time{i}",
                    Datatype = column.Texts is null ? "INT64" : "BYTES",
                    Kind = column.Texts is null ? integers : ColumnKind.Text,
                    Shape = [-1, 1],
                    ContinuesTime = i > 0,
                }
        );
        var reader = new SeriesReader(
            new([.. keys], "units", 3)
            {
                Interval = 0.8,
                Methods = [],
                Seasons = [],
                Lags = [],
                Step = step,
                Duplicates = step is null ? DuplicateRule.Reject : DuplicateRule.Sum,
            }
        );
        var rows = times[0].Texts?.Length ?? times[0].Integers!.Length;
        reader.Add(
            new DatasetBatch(
                rows,
                new byte[rows],
                [.. times, new() { Numbers = [.. Enumerable.Repeat(1.0, rows)] }]
            ),
            import: 1
        );

        var table = reader.ToTable(reader.DetectGrid());
        Assert.Empty(table.Problems);
        return table;
    }
}
