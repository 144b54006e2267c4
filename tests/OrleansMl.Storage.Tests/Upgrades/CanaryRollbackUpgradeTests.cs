using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

public sealed class CanaryRollbackUpgradeTests
{
    [Theory]
    [InlineData("rolledBack", 7)]
    [InlineData("running", null)]
    public void Only_the_latest_rollback_gets_the_version_of_a_canary_that_was_rolled_back(
        string phase,
        int? expected
    )
    {
        var traffic = ListedUpgrade.Apply(
            "ModelTrafficState",
            CanaryRollbackUpgrade.Apply,
            $$"""
            {"canary":{"phase":"{{phase}}","stable":4,"candidate":7},
             "decisions":[{"kind":"rolled-back"},{"kind":"rolling-back"},{"kind":"rolled-back"}]}
            """
        );

        Assert.Equal(
            [expected, null, null],
            traffic["decisions"]!.AsArray().Select(decision => (int?)decision!["candidate"])
        );
    }
}
