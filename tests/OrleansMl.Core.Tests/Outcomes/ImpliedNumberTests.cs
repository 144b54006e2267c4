using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Outcomes;

/// <summary>Regressions whose outcomes are known at once if they are high, and otherwise after three days.</summary>
public sealed class ImpliedNumberTests
{
    private const int RowsPerDay = 400;
    private const int Days = 10;

    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    private readonly Random _random = new(1);

    [Theory]
    [InlineData(4, 0.1)]
    [InlineData(2, 0.35)]
    public void The_open_outcomes_of_a_skewed_amount_are_not_taken_for_zeros(
        double youngLevel,
        double tolerance
    )
    {
        double LevelOn(double day) => day <= Days - 3 ? 4 : youngLevel;
        var rows = Draw(day => LevelOn(day) * Math.Exp((0.7 * Normal()) - 0.245), served: 4)
            .ConvertAll(row => row with { Served = new() { Number = LevelOn(row.Day) } });

        var (implied, actual) = FindOpenMeans(rows, high: 3, Days - 3);

        Assert.InRange(implied / actual, 1 - tolerance, 1 + tolerance);
    }

    [Fact]
    public void A_period_without_high_outcomes_shows_that_the_level_has_fallen()
    {
        var rows = Draw(day => (day < Days - 2 ? 20 : 14) + (3 * Normal()), served: 20);

        var (implied, actual) = FindOpenMeans(rows, high: 20, Days - 2);

        // One cycle implies the mean of the outcomes that were open before, which is 17.6. The next starts from there.
        Assert.InRange(implied, actual, 18);
    }

    [Fact]
    public void Delays_stay_dependent_if_neighbors_have_similar_outcomes_and_some_have_spikes()
    {
        var level = 0.0;
        var rows = Draw(
            _ =>
            {
                level = (0.99 * level) + (0.1 * Normal());
                return level > 0.7 && _random.Next(3) == 0
                    ? 3 + (40 * _random.NextDouble())
                    : Math.Exp(level);
            },
            served: 3
        );

        Assert.True(Estimate(rows, high: 2).HasDependentDelays);
    }

    private static OutcomeDelays Estimate(List<Row> rows, double high) =>
        OutcomeDelays.Estimate(
            rows.ConvertAll(row =>
                row.IsOpen(high)
                    ? new OutcomeCase(row.At, null, null, row.Served)
                    : new(
                        row.At,
                        row.At.AddDays(row.Label > high ? 0 : 3),
                        new(null, row.Label),
                        row.Served
                    )
            ),
            Start.AddDays(Days),
            new(IsClassifier: false, TimeSpan.FromDays(60), null) { Labels = new(0, 100) },
            new() { HasDependentDelays = true, MatureAge = TimeSpan.FromDays(3) }
        );

    private static (double Implied, double Actual) FindOpenMeans(
        List<Row> rows,
        double high,
        int fromDay
    )
    {
        var delays = Estimate(rows, high);
        var open = rows.FindAll(row => row.Day > fromDay && row.IsOpen(high));
        return (
            open.Average(row => delays.Imply(row.Served, row.At)[0].Label.Number!.Value),
            open.Average(row => row.Label)
        );
    }

    private static List<Row> Draw(Func<double, double> labelOn, double served) =>
        [
            .. Enumerable
                .Range(0, Days * RowsPerDay)
                .Select(row => (double)row / RowsPerDay)
                .Select(day => new Row(day, labelOn(day), new() { Number = served })),
        ];

    private double Normal() =>
        Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble()))
        * Math.Cos(2 * Math.PI * _random.NextDouble());

    private sealed record Row(double Day, double Label, PredictedValue Served)
    {
        public DateTimeOffset At => Start.AddDays(Day);

        public bool IsOpen(double high) => Label <= high && Day + 3 > Days;
    }
}
