using OrleansMl.Contracts.Models;
using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Versions;

/// <summary>A version of the shared model, on whose residuals keys were fitted. Stored as JSON.</summary>
internal sealed record BaseVersion
{
    public required int Id { get; init; }

    public required ModelVersionId Version { get; init; }

    /// <summary>Distinguishes the versions of a model that was deleted and trained again.</summary>
    public required string File { get; init; }

    public required int Layout { get; init; }

    /// <summary>Whether the version reads stored features, so that its score for a row changes over time.</summary>
    public bool UsesFeatures { get; init; }

    /// <summary>Whether the version has a Poisson or Tweedie loss.</summary>
    public bool HasLogLink { get; init; }

    /// <summary>Whether its keys mix an input's old and new unit.</summary>
    public bool MixesUnits { get; set; }

    /// <summary>The base version that last replaced this one. These links lead to the current one, and skip versions that were rolled back.</summary>
    public int? Next { get; set; }

    /// <summary>The difference to <see cref="Next"/>.</summary>
    public VersionShift? Shift { get; set; }

    /// <summary>The shared estimates at the time of the replacement, for a rollback. Only recent base versions keep them.</summary>
    public MixedEffects? Effects { get; set; }
}
