using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Core.Effects;

/// <summary>An alias move or a new model version.</summary>
/// <param name="Version">The version, which may be the next one to be registered; null if the alias is removed.</param>
/// <param name="Alias">The alias that moves; null for all references that lead to the version.</param>
public sealed record ModelChange(string Model, int? Version, string? Alias = null)
    : ResourceChange(new ResourceRef(DeletionKinds.Model, Model));
