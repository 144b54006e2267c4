using System.Reflection;
using System.Text.Json.Nodes;
using OrleansMl.Federated.Jobs;
using OrleansMl.Storage.Tests.Upgrades;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Federated.Tests.Upgrades;

internal static class JobUpgrade
{
    /// <inheritdoc cref="ListedUpgrade.Apply"/>
    public static JsonObject Apply(Action<JsonObject> upgrade, string json)
    {
        Assert.Contains(
            upgrade,
            typeof(FederatedJobState).GetCustomAttribute<StateUpgradesAttribute>()!.Functions
        );
        return ListedUpgrade.ApplyTwice(upgrade, json);
    }
}
