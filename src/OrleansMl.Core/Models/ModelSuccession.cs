using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Models;

/// <summary>
/// Decides which version serves calls after a new one is registered. Unversioned calls go to the champion, or else the newest version, and
/// never switch to different inputs or outputs unless a user moves the alias.
/// </summary>
/// <param name="Promotion">The promotion rules' decision, withheld if it would break callers.</param>
/// <param name="Held">The version to pin as <c>champion</c> so that its callers keep it, or null if unnecessary.</param>
/// <param name="Follows">Whether <c>champion</c> exists only as such a pin, and so advances to every newer compatible version.</param>
/// <param name="Notes">Notes for the user.</param>
public sealed record ModelSuccession(
    PromotionDecision? Promotion,
    int? Held,
    bool Follows,
    IReadOnlyList<string> Notes
)
{
    /// <summary>Whether the new version is compatible with unversioned calls, whichever version serves them.</summary>
    public bool Fits { get; init; } = true;

    /// <summary>Returns the versions whose callers may be affected. The decision needs their signatures.</summary>
    public static IReadOnlyList<int> GetAffectedVersions(ModelSnapshot model, string alias)
    {
        ArgumentNullException.ThrowIfNull(model);
        return model.LatestVersion == 0
            ? []
            : [.. new[] { Served(model), Holder(model, alias) ?? Served(model) }.Distinct()];
    }

    /// <param name="model">The model before the new version is added.</param>
    /// <param name="follows">The value left by the last decision or alias move.</param>
    /// <param name="next">The new version's signature.</param>
    /// <param name="promotion">The promotion rules' decision, or null if there are no rules.</param>
    /// <param name="signatures">The affected versions' signatures.</param>
    public static ModelSuccession Decide(
        ModelSnapshot model,
        bool follows,
        ModelSignature next,
        PromotionDecision? promotion,
        IReadOnlyDictionary<int, ModelSignature> signatures
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(next);
        ArgumentNullException.ThrowIfNull(signatures);
        var version = model.NextVersion();
        List<string> notes = [];
        var unserved = model.Aliases.GetValueOrDefault(PromotionPolicy.ChampionAlias);
        var hasUnservedChampion = unserved > 0 && !model.IsServable(unserved);
        if (
            hasUnservedChampion
            && promotion is not { Promoted: true, Alias: PromotionPolicy.ChampionAlias }
        )
            notes.Add(
                $"Requests that do not specify a version fail, because the champion (version {unserved}) cannot be served. To send these requests to the new version, run: oml model alias {model.Name} champion {version}"
            );
        if (model.LatestVersion == 0)
            return new(promotion, null, false, notes);

        if (
            promotion is { Promoted: true }
            && Holder(model, promotion.Alias) is { } holder
            && SignatureChanges.Find(signatures[holder], next) is { } broken
        )
        {
            var kept = $"version {version} {broken}, which would break callers of version {holder}";
            promotion = promotion with
            {
                Promoted = false,
                Reason = $"{promotion.Reason}. However, {kept}",
            };
            notes.Add(Stays(promotion.Alias, holder, kept));
        }

        if (hasUnservedChampion)
            return new(promotion, null, false, notes);

        var served = Served(model);
        var hasChampion = model.Aliases.ContainsKey(PromotionPolicy.ChampionAlias);
        var change = SignatureChanges.Find(signatures[served], next);
        if (promotion is { Promoted: true, Alias: PromotionPolicy.ChampionAlias })
            return new(promotion, null, false, notes);
        if (change is null)
        {
            if (hasChampion && follows && promotion is null)
                promotion = new PromotionDecision
                {
                    Alias = PromotionPolicy.ChampionAlias,
                    Promoted = true,
                    Reason =
                        $"the newest version that is compatible with callers of version {served}",
                    Previous = served,
                };
            return new(promotion, null, follows, notes);
        }
        if (notes.Count == 0 || promotion?.Alias != PromotionPolicy.ChampionAlias)
            notes.Add(
                Stays(
                    PromotionPolicy.ChampionAlias,
                    served,
                    $"version {version} {change}, which would break callers of version {served}"
                )
            );
        return new(promotion, hasChampion ? null : served, follows || !hasChampion, notes)
        {
            Fits = false,
        };

        string Stays(string alias, int holder, string why) =>
            $"{(alias == PromotionPolicy.ChampionAlias ? "Requests without a version" : $"Requests for '{alias}'")} are still served by version {holder}: {why}. When callers are ready, run: oml model alias {model.Name} {alias} {version}";
    }

    private static int Served(ModelSnapshot model) =>
        model.Aliases.TryGetValue(PromotionPolicy.ChampionAlias, out var champion)
        && model.IsServable(champion)
            ? champion
            : model.LatestVersion;

    /// <summary>Returns the version whose callers a move of the alias affects, or null.</summary>
    public static int? Holder(ModelSnapshot model, string alias) =>
        (model ?? throw new ArgumentNullException(nameof(model))).Aliases.TryGetValue(
            alias,
            out var version
        ) switch
        {
            true => model.IsServable(version) ? version : null,
            false => alias == PromotionPolicy.ChampionAlias && model.LatestVersion > 0
                ? model.LatestVersion
                : null,
        };
}
