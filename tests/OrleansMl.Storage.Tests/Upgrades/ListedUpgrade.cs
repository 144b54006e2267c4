using System.Text.Json.Nodes;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

internal static class ListedUpgrade
{
    /// <summary>Upgrades a stored state. Also asserts that the storage would call the function, and that a second call changes nothing.</summary>
    public static JsonObject Apply(string state, Action<JsonObject> upgrade, string json)
    {
        Assert.Contains((state, upgrade), StateUpgrades.All);
        return ApplyTwice(upgrade, json);
    }

    public static JsonObject ApplyTwice(Action<JsonObject> upgrade, string json)
    {
        var upgraded = JsonNode.Parse(json)!.AsObject();
        upgrade(upgraded);

        var once = upgraded.ToJsonString();
        upgrade(upgraded);
        Assert.Equal(once, upgraded.ToJsonString());
        return upgraded;
    }
}
