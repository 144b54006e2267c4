using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Tests.Decisions;

namespace OrleansMl.Retraining.Tests;

/// <summary>Each of 30 days has 100 predictions, of which 20 get a report after an hour. The default outcome applies after five days.</summary>
public sealed class LostReportsTests
{
    private const int Days = 30;
    private const int ReportsPerDay = 20;

    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 8)]
    [InlineData(true, 0)]
    public void Only_the_days_whose_reports_matched_nothing_are_left_out(bool isNumber, int matched)
    {
        var maturity = Judge(
            isNumber,
            day => day is >= 10 and < 20 ? matched : ReportsPerDay,
            day => day is >= 10 and < 20 ? ReportsPerDay - matched : 0
        );

        Assert.Equal(Enumerable.Range(10, 10), ListLost(maturity));
        Assert.Equal("unmatched_reports", maturity.ApplyTo(new()).Collecting.SilenceAlert?.Cause);
    }

    [Fact]
    public void Lost_reports_are_noticed_while_they_can_still_be_repeated()
    {
        var maturity = Judge(
            isNumber: false,
            day => day < 27 ? ReportsPerDay : 0,
            day => day < 27 ? 0 : ReportsPerDay
        );

        Assert.Equal([27, 28, 29], ListLost(maturity));
        Assert.NotNull(maturity.ApplyTo(new()).Collecting.SilenceAlert);
    }

    [Theory]
    [InlineData(5, 0)] // A real drop
    [InlineData(ReportsPerDay, 50)] // Cases that were never predicted
    [InlineData(5, 50)]
    public void Too_few_reports_or_the_usual_unmatched_ones_are_no_fault(int late, int unmatched)
    {
        var maturity = Judge(
            isNumber: false,
            day => day < 15 ? ReportsPerDay : late,
            _ => unmatched
        );

        Assert.Empty(ListLost(maturity));
        Assert.Null(maturity.ApplyTo(new()).Collecting.SilenceAlert);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Requests_without_a_key_count_if_their_outcomes_are_reported_by_ID(
        bool isReported,
        bool isLeftOut
    )
    {
        var maturity = Judge(
            isNumber: false,
            _ => isReported ? ReportsPerDay : 0,
            _ => 0,
            lacksKey: true
        );

        Assert.Equal(isLeftOut, maturity.Unreachable.Contains(Day(3), lacksKey: true));
    }

    private static DateTimeOffset Day(int day) => DateTimeOffset.UnixEpoch.AddDays(day);

    private static IEnumerable<int> ListLost(Maturity maturity) =>
        Enumerable.Range(0, Days).Where(day => maturity.Unreachable.Contains(Day(day), false));

    private static Maturity Judge(
        bool isNumber,
        Func<int, int> matched,
        Func<int, int> unmatched,
        bool lacksKey = false
    )
    {
        var loop = isNumber ? new FakeLoop() : new FakeLoop(FakeLoop.Binary);
        var served = isNumber ? FakeLoop.Number(6) : FakeLoop.Probability(0.2);
        GroundTruth truth = isNumber ? new(null, 30) : new("true", null);
        List<StoredCase> cases =
        [
            .. from day in Enumerable.Range(0, Days)
            from row in Enumerable.Range(0, 100)
            select new StoredCase(
                row < matched(day)
                    ? new(Day(day), Day(day).AddHours(1), truth, served)
                    : new(Day(day), null, null, served)
            )
            {
                LacksKey = lacksKey,
            },
        ];
        var policy = new RetrainingPolicy
        {
            Key = "order",
            DefaultOutcome = isNumber ? "0" : "false",
            WaitSeconds = 5 * 86_400,
        };
        var state = new RetrainingState
        {
            Cycles = Days,
            UnknownOutcomes = CountBefore(Days),
            Collecting = new()
            {
                Unknown =
                [
                    .. Enumerable
                        .Range(0, Days)
                        .Select(day => new UnknownCount(Day(day), CountBefore(day))),
                ],
            },
        };
        return Maturity.Of(cases, loop.Cycle.Champion, policy, state, Day(Days));

        int CountBefore(int day) => Enumerable.Range(0, day).Sum(unmatched);
    }
}
