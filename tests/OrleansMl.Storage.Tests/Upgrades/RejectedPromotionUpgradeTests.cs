using System.Text.Json.Nodes;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

public sealed class RejectedPromotionUpgradeTests
{
    private const string Held =
        "the application decides after training, by a comparison with version 1";

    [Theory]
    [InlineData("Order", false, "it is worse than version 1", "rejected")]
    [InlineData("Order", false, Held, null)]
    [InlineData("Order", true, "it is better than version 1", null)]
    [InlineData(null, false, "accuracy 0.5 is not above 0.9", null)]
    public void A_held_version_whose_reason_was_replaced_is_rejected(
        string? rowClass,
        bool isPromoted,
        string reason,
        string? expected
    )
    {
        var promotion = new JsonObject
        {
            ["alias"] = "champion",
            ["promoted"] = isPromoted,
            ["reason"] = reason,
            ["previous"] = 1,
        };
        var version = new JsonObject { ["rowClass"] = rowClass, ["promotion"] = promotion };

        var state = ListedUpgrade.Apply(
            "ModelVersionState",
            RejectedPromotionUpgrade.Apply,
            $$"""{"version": {{version}} }"""
        );

        Assert.Equal(expected, (string?)state["version"]!["promotion"]!["state"]);
    }
}
