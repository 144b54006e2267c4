using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Features;

/// <summary>A request to publish feature views.</summary>
public sealed record PublishDocument : IUsesResources
{
    /// <summary>The feature views to publish.</summary>
    [Key(
        "The feature views whose latest data is published for serving.",
        Unset = "all feature views in the task's project"
    )]
    [Count(0, 1_000)]
    [Text("a feature view's name", 100, "^[a-z0-9][a-z0-9._-]*$")]
    public IReadOnlyList<string> Views { get; init; } = [];

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        Views.Select(view => ResourceUse.Change(ResourceKind.FeatureView, view));
}
