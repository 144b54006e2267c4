using System.Text.Json.Nodes;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Storage.Upgrades;

/// <summary>Release 0.7.0 recorded the rejection of an application's version only by replacing the reason why it was held back.</summary>
internal static class RejectedPromotionUpgrade
{
    private const string Undecided = "the application decides after training";

    public static void Apply(JsonObject state)
    {
        if (
            state["version"]?["rowClass"] is not null
            && state["version"]!["promotion"] is JsonObject promotion
            && promotion["previous"] is not null
            && !(bool)promotion["promoted"]!
            && !((string)promotion["reason"]!).StartsWith(Undecided, StringComparison.Ordinal)
        )
            promotion["state"] ??= RunPromotionStates.Rejected;
    }
}
