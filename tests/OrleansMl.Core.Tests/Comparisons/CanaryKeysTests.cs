using OrleansMl.Core.Comparisons;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class CanaryKeysTests
{
    [Theory]
    [InlineData(2, 288)]
    [InlineData(600, 86_400)]
    [InlineData(3_600, 86_400)]
    [InlineData(172_800, 172_800)]
    public void An_idle_canary_ends_within_a_day_but_not_before_its_hold_unless_max_wait_is_set(
        int hold,
        int idle
    )
    {
        var keys = new CanaryKeys { Hold = TimeSpan.FromSeconds(hold) };

        Assert.Equal(TimeSpan.FromSeconds(idle), keys.GetIdleTimeout());
        Assert.Equal(86_400, keys.ToPolicy(2, "champion").MaxWaitSeconds);
        Assert.Null((keys with { MaxWait = TimeSpan.FromDays(7) }).GetIdleTimeout());
    }
}
