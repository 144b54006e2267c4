using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>Describes the kinds of resource.</summary>
public static class ResourceKinds
{
    /// <summary>The kinds that can be shared, by their names in commands and routes.</summary>
    public static IReadOnlyDictionary<string, ResourceKind> Shareable { get; } =
        new Dictionary<string, ResourceKind>
        {
            ["dataset"] = ResourceKind.Dataset,
            ["feature-view"] = ResourceKind.FeatureView,
            ["labeling"] = ResourceKind.Labeling,
            ["model"] = ResourceKind.Model,
            ["topic"] = ResourceKind.Topic,
        };

    /// <summary>Returns the kind's name for messages.</summary>
    public static string Noun(this ResourceKind kind) =>
        kind switch
        {
            ResourceKind.FeatureView => "feature view",
            ResourceKind.FederatedJob => "federated job",
            _ => kind.ToString().ToLowerInvariant(),
        };
}
