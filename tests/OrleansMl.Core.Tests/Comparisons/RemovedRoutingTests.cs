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
            Reason = "it is better",
        };
        var split = new TrafficPolicy { Split = [new() { Version = "1", Weight = 1 }] };
        var bandit = new TrafficPolicy { Bandit = new() { Versions = ["1", "2"] } };

        var sentence = RemovedRouting.Describe(split, null)!;
        var checkpoint = RemovedRouting.AddTo(found, sentence);

        Assert.Contains("'split'", checkpoint.Reason, StringComparison.Ordinal);
        Assert.Contains(
            "'bandit'",
            RemovedRouting.Describe(bandit, null),
            StringComparison.Ordinal
        );
        Assert.Equal(sentence, RemovedRouting.Describe(new TrafficPolicy(), checkpoint));
        Assert.Equal(checkpoint, RemovedRouting.AddTo(checkpoint, sentence));
        Assert.Null(RemovedRouting.Describe(new TrafficPolicy(), found));
    }
}
