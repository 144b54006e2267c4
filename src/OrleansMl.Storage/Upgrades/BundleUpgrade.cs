using OrleansMl.Core.Bundles;

namespace OrleansMl.Storage.Upgrades;

internal sealed class BundleUpgrade : IBundleUpgrade
{
    public string UpgradeTraining(string config) => DocumentUpgrade.OfTraining(config);
}
