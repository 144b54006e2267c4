using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Tests;

/// <summary>The last cycle ran on day 100, and left the predictions from day 80 on.</summary>
public sealed class DueOutcomesTests
{
    [Theory]
    [InlineData(70, 101, 10, true)] // A late outcome of a mature period
    [InlineData(95, 101, 10, true)] // A new arrival
    [InlineData(95, 99, 10, false)] // The last cycle has seen it
    [InlineData(91, 99, 10, true)] // It has passed the horizon since
    [InlineData(85, 99, 10, false)] // The last cycle left it although it was past the horizon
    [InlineData(91, 99, null, false)]
    [InlineData(91, 101, null, true)]
    public void An_outcome_counts_when_it_arrives_or_matures_and_otherwise_waits(
        int predicted,
        int known,
        int? horizon,
        bool isDue
    ) => Assert.Equal(isDue ? (1, 0) : (0, 1), Count(new(), predicted, known, horizon));

    [Theory]
    [InlineData(99, 101, false)]
    [InlineData(96, 101, true)]
    [InlineData(91, 99, true)]
    [InlineData(96, 99, false)]
    public void With_a_default_outcome_nothing_counts_during_its_waiting_time(
        int predicted,
        int known,
        bool isDue
    )
    {
        var policy = new RetrainingPolicy { DefaultOutcome = "no", WaitSeconds = 5 * 86_400 };

        Assert.Equal(isDue ? (1, 0) : (0, 1), Count(policy, predicted, known, horizon: 10));
    }

    private static DateTimeOffset Day(int day) => DateTimeOffset.UnixEpoch.AddDays(day);

    private static (int Due, int Waiting) Count(
        RetrainingPolicy policy,
        int predicted,
        int known,
        int? horizon
    )
    {
        var state = new RetrainingState
        {
            Collecting = new() { At = Day(100), YoungFrom = Day(80) },
            Delays = new() { MatureAge = horizon is { } days ? TimeSpan.FromDays(days) : null },
        };
        return (
            DueOutcomes.List(policy, state, Day(102)).Count(Selects),
            DueOutcomes.ListWaiting(policy, state, Day(102)).Count(Selects)
        );

        bool Selects(PredictionRange range) =>
            !range.IsOpen
            && range.Contains(Day(predicted))
            && !(Day(known) <= range.KnownAfter)
            && !(Day(known) > range.KnownBy);
    }
}
