using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;

namespace OrleansMl.Gateway.Comparisons;

/// <summary>Prevents outages through aliases that point at versions that are not served.</summary>
internal static class ServedAliases
{
    /// <summary>Rejects a move to a stored version if the requests that the alias governs are served now.</summary>
    /// <param name="model">The model before the move.</param>
    /// <param name="alias">The alias.</param>
    /// <param name="version">The alias's new version.</param>
    /// <param name="alternative">A sentence that says what the caller can do instead.</param>
    /// <exception cref="ConflictException">Those requests would fail after the move.</exception>
    public static void RequireNoOutage(
        ModelSnapshot model,
        string alias,
        int version,
        string alternative
    )
    {
        // Requests without a version follow the champion, and go to the latest version while there is none.
        var isChampion = alias == PromotionPolicy.ChampionAlias;
        var current = model.Aliases.GetValueOrDefault(alias, isChampion ? model.LatestVersion : 0);
        if (model.IsServable(current) && model.StoredVersions?.ContainsKey(version) == true)
            throw new ConflictException(
                $"This change would break requests {(isChampion ? "that do not specify a version" : $"for '{alias}'")}. Version {current} currently serves those requests. {model.ExplainNotServable(version)} {alternative}"
            );
    }
}
