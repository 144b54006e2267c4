using OrleansMl.Core.Bundles;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Storage.Upgrades;

internal sealed class BundleUpgrade : IBundleUpgrade
{
    // A bundle is untrusted input. The parser limits a text's size and depth, and finds an unknown key only within those limits.
    public string UpgradeTraining(string config) =>
        !TrainingConfigParser.TryParse(config, out _, out var errors)
        && errors.Any(error => error.Key is not null)
            ? DocumentUpgrade.OfTraining(config)
            : config;
}
