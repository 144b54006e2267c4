using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Trust;

/// <summary>Describes the kinds of resource.</summary>
public static class ResourceKinds
{
    /// <summary>Returns the kind's name for messages.</summary>
    public static string Noun(this ResourceKind kind) =>
        kind switch
        {
            ResourceKind.FeatureView => "feature view",
            ResourceKind.FederatedJob => "federated job",
            _ => kind.ToString().ToLowerInvariant(),
        };

    /// <summary>Checks whether resources of this kind can be shared with another project.</summary>
    public static bool CanBeShared(this ResourceKind kind) =>
        kind
            is ResourceKind.Dataset
                or ResourceKind.FeatureView
                or ResourceKind.Model
                or ResourceKind.Topic;
}
