using OrleansMl.Federated.Tests.Updates;
using OrleansMl.Federated.Updates;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class StragglerWaitTests
{
    // 13 devices sent keys for a round of 10, so the threshold is 9.
    [Theory]
    [InlineData(SecureStep.Update, 8, 12, 5)]
    [InlineData(SecureStep.Update, 8, 9, 15)]
    [InlineData(SecureStep.Update, 8, 8, null)]
    [InlineData(SecureStep.Shares, 10, 9, null)]
    [InlineData(SecureStep.Keys, 8, 10, 5)]
    [InlineData(SecureStep.Keys, 8, 9, null)]
    public void A_step_ends_early_only_if_the_round_can_succeed(
        SecureStep step,
        int quorum,
        int devices,
        int? seconds
    )
    {
        Assert.Equal(
            seconds,
            FindEnd(step, _ => devices, quorum, deadline: 3_600) is < 60 and var end ? end : null
        );
    }

    [Fact]
    public void Arrivals_keep_a_full_step_open_for_a_quarter_of_its_timeout() =>
        Assert.Equal(25, FindEnd(SecureStep.Update, second => second));

    [Theory]
    [InlineData(0, 360)]
    [InlineData(500, 515)]
    [InlineData(600, null)]
    public void The_first_step_leaves_time_for_the_others_but_waits_for_a_quorum(
        int trained,
        int? seconds
    ) => Assert.Equal(seconds, FindEnd(SecureStep.Keys, second => second < trained ? 7 : 8));

    [Theory]
    [InlineData(0, 60)]
    [InlineData(200, 260)]
    [InlineData(600, 480)]
    public void Slow_uploads_are_awaited_until_a_step_has_passed_without_one(
        int uploaded,
        int seconds
    ) => Assert.Equal(seconds, FindEnd(SecureStep.Update, second => second < uploaded ? 0 : 5));

    private static int? FindEnd(
        SecureStep step,
        Func<int, int> devices,
        int quorum = 8,
        int deadline = 600
    )
    {
        var plan = RoundPlansTests.Plan(JobWorld.Spec("job"), sampled: 13) with
        {
            Size = 10,
            Quorum = quorum,
        };
        var wait = StragglerWait.For(step, new() { Name = "job", Size = 13 }, plan, members: 13);
        return Enumerable
            .Range(0, deadline)
            .Where(second =>
                wait.IsOver(
                    devices(second),
                    TimeSpan.FromSeconds(second),
                    TimeSpan.FromSeconds(deadline - second)
                )
            )
            .Select(second => (int?)second)
            .FirstOrDefault();
    }
}
