using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Tests.Decisions;

public sealed class OpenRowRollbackTests
{
    [Theory]
    [InlineData(true, -1, false)]
    [InlineData(true, 1, true)]
    [InlineData(false, -1, true)]
    public void A_champion_is_not_rolled_back_while_the_rows_that_it_aims_at_are_young(
        bool hasOpenRows,
        int matureDaysAfterTraining,
        bool isCompared
    )
    {
        var loop = new FakeLoop();
        loop.Collect(loop.Outcomes(500, 0));
        loop.Promote();
        loop.Collect(loop.Outcomes(500, 0));
        var version = loop.Cycle.Champion.Version with { CreatedAt = loop.Now };
        var lineage = version.Lineage with { OpenRows = hasOpenRows ? new("open", 1) : null };

        var cycle = loop.Cycle with
        {
            Champion = RetrainedTask.Of(version with { Lineage = lineage }),
            State = loop.State with
            {
                Delays = new() { MatureBefore = loop.Now.AddDays(matureDaysAfterTraining) },
            },
        };

        Assert.Equal(isCompared, RollbackRules.FindComparison(cycle, loop.Rows) is not null);
    }
}
