namespace OrleansMl.Core.Bundles;

/// <summary>Brings the documents in a bundle, which any release may have exported, to the form in which they are stored today.</summary>
public interface IBundleUpgrade
{
    /// <summary>Returns a training configuration with today's keys. A text that is not a document is returned as it is.</summary>
    string UpgradeTraining(string config);
}
