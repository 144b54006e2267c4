using OrleansMl.Services.Federated.Updates;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Grains.Tests.Federated.Jobs;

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
        var plan = RoundPlansTests.Plan(JobWorld.Spec("job"), sampled: 13) with
        {
            Size = 10,
            Quorum = quorum,
        };
        var wait = StragglerWait.For(step, new() { Name = "job", Size = 13 }, plan, members: 13);

        Assert.Equal(seconds, FindEnd(wait, _ => devices));
    }

    [Fact]
    public void Arrivals_keep_a_full_step_open_for_a_quarter_of_its_timeout() =>
        Assert.Equal(25, FindEnd(new(8, 10, TimeSpan.FromMinutes(1)), second => second));

    private static int? FindEnd(StragglerWait wait, Func<int, int> devices) =>
        Enumerable
            .Range(0, 60)
            .Where(second => wait.IsOver(devices(second), TimeSpan.FromSeconds(second)))
            .Select(second => (int?)second)
            .FirstOrDefault();
}
