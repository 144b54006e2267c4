using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Tests.Decisions;

public sealed class FailedUpdatesTests
{
    [Fact]
    public void The_third_failed_cycle_in_a_row_raises_an_alert_that_a_success_clears()
    {
        var twice = Fail(Fail(new()));
        Assert.Null(twice.FailureAlert);

        var failing = Fail(twice);
        Assert.Equal("update_failed", failing.FailureAlert?.Cause);
        Assert.Equal(failing.FailureAlert!.Id, Fail(failing).FailureAlert!.Id);

        Assert.Equal(new(), FailedUpdates.Clear(new() { Progress = failing }).Progress);
    }

    private static ChampionProgress Fail(ChampionProgress progress) =>
        FailedUpdates.Record(progress, new("churn", 1), "No slot.", DateTimeOffset.UnixEpoch);
}
