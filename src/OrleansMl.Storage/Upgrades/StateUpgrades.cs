using System.Text.Json.Nodes;

namespace OrleansMl.Storage.Upgrades;

/// <summary>
/// The functions that give a grain's state of an earlier release today's shape, so that no other code needs to know the earlier one.
/// </summary>
/// <remarks>
/// A silo of the previous release drops the format's mark when it rewrites a state. Each function must therefore leave today's shape
/// unchanged.
/// </remarks>
internal static class StateUpgrades
{
    /// <summary>In the order in which they run. The states are named, because their classes are in projects that use this one. A module's state has a <see cref="StateUpgradesAttribute"/> instead.</summary>
    public static IReadOnlyList<(string State, Action<JsonObject> Upgrade)> All { get; } =
    [
        ("DatasetVersionState", DatasetEncodingUpgrade.Apply),
        ("ModelTrafficState", CanaryRollbackUpgrade.Apply),
        ("ModelVersionState", RejectedPromotionUpgrade.Apply),
        ("WorkPoolState", WorkPoolUpgrade.Apply),
        ("DatasetState", DocumentStateUpgrades.OfDataset),
        ("FeatureViewState", DocumentStateUpgrades.OfFeatureView),
        ("FlowState", DocumentStateUpgrades.OfFlow),
        ("ModelState", DocumentStateUpgrades.OfModel),
        ("ModelVersionState", DocumentStateUpgrades.OfModelVersion),
        ("TrainingRunState", DocumentStateUpgrades.OfTrainingRun),
        ("WorkState", DocumentStateUpgrades.OfTask),
    ];
}
