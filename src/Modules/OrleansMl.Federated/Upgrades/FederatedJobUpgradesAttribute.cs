using System.Text.Json.Nodes;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Federated.Upgrades;

/// <summary>Gives a federated job's state of an earlier release today's shape.</summary>
internal sealed class FederatedJobUpgradesAttribute : StateUpgradesAttribute
{
    public override IReadOnlyList<Action<JsonObject>> Functions { get; } =
    [
        // Before any function that parses a job's definition.
        DocumentStateUpgrades.OfFederatedJob,
        FederatedRoundUpgrade.Apply,
        AmplifiedEpsilonUpgrade.Apply,
        DeviceStatisticsUpgrade.Apply,
        StoppingUpgrade.Apply,
    ];
}
