using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Retraining.Core.Backtests;

namespace OrleansMl.Retraining.Tests.Backtests;

public sealed class BacktestReportTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(1.0, 0.8, "Continuous training pays.")]
    [InlineData(1.0, 0.5, "The model beats a constant, and updating it makes no clear difference.")]
    [InlineData(0.501, 0.8, "The model is not clearly better than a constant.")]
    [InlineData(1.0, 0.4, "Continuous training would have been worse than never updating.")]
    [InlineData(0.4, 0.8, "A constant would have been better than this model.")]
    public void The_verdict_counts_only_differences_that_hold_across_the_periods(
        double constant,
        double neverUpdated,
        string expected
    ) => Assert.StartsWith(expected, BacktestVerdict.Of(Result(constant, neverUpdated)));

    [Fact]
    public void The_verdict_gives_each_difference_and_needs_two_periods_to_be_sure()
    {
        var result = Result(constant: 1, neverUpdated: 0.4);

        Assert.Equal(
            "The model is not clearly better than a constant. The served log loss of 0.5 is 50.0% below a constant, 25.0% above never updating, and equal to retraining from scratch.",
            BacktestVerdict.Of(result with { Periods = [result.Total] })
        );
    }

    [Fact]
    public void The_page_plots_the_loss_and_the_cost_and_shows_the_users_text_as_text()
    {
        const string Text = "<img src=x>";
        var result = Result(constant: 1, neverUpdated: 0.8);
        var held = new BacktestEvent
        {
            At = Start,
            Kind = BacktestEventKind.Held,
            Rows = 12,
            Reason = $"The label '{Text}' is unknown.",
        };

        var page = BacktestReport.RenderPage(
            result with
            {
                Total = result.Total with { Cost = result.Total.Loss },
                Periods = [.. result.Periods.Select(period => period with { Cost = period.Loss })],
                Events = [held],
                Notes = [Text],
            }
        );

        Assert.Contains("aria-label=\"The log loss by period: log loss by period\"", page);
        Assert.Contains("aria-label=\"The cost per row by period: cost per row by period\"", page);
        Assert.Contains("2026-03-09", page);
        Assert.Contains("&#60;img src=x&#62;", page);
        Assert.DoesNotContain(Text, page);
    }

    /// <summary>Returns ten weeks whose served loss alternates around 0.5.</summary>
    private static BacktestResult Result(double constant, double neverUpdated)
    {
        return new()
        {
            Metric = "log_loss",
            TrainingRows = 500,
            Cycles = 10,
            PeriodSeconds = 7 * TimeSpan.SecondsPerDay,
            Total = Period(week: 0, served: 0.5),
            Periods =
            [
                .. Enumerable
                    .Range(0, 10)
                    .Select(week => Period(week, week % 2 == 0 ? 0.48 : 0.52)),
            ],
            Events = [],
        };

        BacktestPeriod Period(int week, double served) =>
            new()
            {
                Start = Start.AddDays(7 * week),
                End = Start.AddDays(7 * (week + 1)),
                Rows = 100,
                Scored = 100,
                HeldRows = 0,
                Version = week + 1,
                Loss = new()
                {
                    Served = served,
                    Constant = constant,
                    NeverUpdated = neverUpdated,
                    Retrained = 0.5,
                },
            };
    }
}
