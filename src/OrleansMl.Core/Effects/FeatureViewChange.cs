using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Core.Effects;

/// <summary>A saved definition of a feature view.</summary>
/// <param name="Version">The version that has the definition.</param>
public sealed record FeatureViewChange(string View, int Version)
    : ResourceChange(new ResourceRef(DeletionKinds.FeatureView, View));
