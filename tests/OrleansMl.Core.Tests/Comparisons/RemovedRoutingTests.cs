using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Comparisons;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class RemovedRoutingTests
{
    [Fact]
    public void A_promotion_names_the_setting_that_its_canary_removed_even_after_a_restart()
    {
        var found = new PromotedVersion
        {
            Model = new ModelVersionId("m", 2),
            Alias = "champion",
            IsPromoted = true,
            Reason = "it is better: 0.9 against 0.8",
            Summary = "it is better",
        };
        var split = new TrafficPolicy { Split = [new() { Version = "1", Weight = 1 }] };
        var bandit = new TrafficPolicy { Bandit = new() { Versions = ["1", "2"] } };

        var setting = RemovedRouting.Describe(split, null)!;
        var checkpoint = RemovedRouting.AddTo(found, setting);
        var rolledBack = checkpoint with { Reason = "the canary was rolled back" };

        Assert.Contains(
            "'split'",
            RemovedRouting.Explain(rolledBack).Reason,
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            rolledBack.Reason,
            Promotions.Summarize(RemovedRouting.Explain(rolledBack)),
            StringComparison.Ordinal
        );
        Assert.Equal("bandit", RemovedRouting.Describe(bandit, null));
        Assert.Equal(setting, RemovedRouting.Describe(new TrafficPolicy(), checkpoint));
        Assert.Equal(checkpoint, RemovedRouting.AddTo(checkpoint, setting));
        Assert.Null(RemovedRouting.Describe(new TrafficPolicy(), found));
    }
}
