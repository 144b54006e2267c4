using System.Text.Json;
using OrleansMl.Federated.Upgrades;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Federated.Tests.Upgrades;

public sealed class StoppingUpgradeTests
{
    [Theory]
    [InlineData(3, true)]
    [InlineData(10, null)]
    public void A_job_with_its_own_limit_of_failed_rounds_still_fails_without_devices(
        int failedRounds,
        bool? expected
    )
    {
        var job = JobUpgrade.Apply(
            StoppingUpgrade.Apply,
            JsonSerializer.Serialize(new { spec = new { stop = new { failedRounds } } })
        );

        Assert.Equal(expected, (bool?)job["spec"]!["stop"]!["failWithoutDevices"]);
    }

    [Fact]
    public void The_definition_is_upgraded_before_any_function_parses_it() =>
        Assert.Equal(
            DocumentStateUpgrades.OfFederatedJob,
            new FederatedJobUpgradesAttribute().Functions[0]
        );
}
