using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;

namespace OrleansMl.Grains.Models;

/// <summary>Puts a new version before the <see cref="ServingGate"/>, whether it would get requests through its rules or by being the newest.</summary>
internal sealed class Takeover(
    ModelState state,
    ModelRegistration registration,
    ModelVersionSnapshot candidate,
    Func<int, CancellationToken, Task<ModelVersionSnapshot>> readVersion
)
{
    private const string Champion = PromotionPolicy.ChampionAlias;

    private readonly ModelSnapshot _model = state.ToSnapshot(candidate.Id.Name);

    public ServingGate Gate => new(_model);

    /// <param name="passed">The decision of the rules that have passed; null if there are none.</param>
    public static PromotionDecision Reject(
        PromotionDecision? passed,
        string alias,
        int? previous,
        string objection
    ) =>
        new()
        {
            Alias = alias,
            Promoted = false,
            Previous = previous,
            Reason = passed is null ? objection : $"{passed.Reason}. However, {objection}",
        };

    /// <summary>Returns the succession without what the gate objects to.</summary>
    public async Task<ModelSuccession> ReviewAsync(
        ModelSuccession succession,
        CancellationToken cancellationToken
    )
    {
        if (
            succession.Promotion is { Promoted: true } promotion
            && await FindObjectionAsync(promotion.Alias, cancellationToken) is { } objection
        )
            succession = succession with
            {
                Promotion = Reject(
                    registration.PromotionRules.Count > 0 ? promotion : null,
                    promotion.Alias,
                    promotion.Previous,
                    objection
                ),
                Follows = promotion.Alias == Champion ? state.ChampionFollows : succession.Follows,
            };

        if (
            state.LastVersion == 0
            || _model.Aliases.ContainsKey(Champion)
            || succession.Promotion is { Promoted: true, Alias: Champion }
        )
            return succession;
        if (succession.Held is not null || succession.Promotion?.Alias == Champion)
            return KeepServed(succession);
        if (await FindObjectionAsync(Champion, cancellationToken) is not { } reason)
            return succession;

        return KeepServed(
            succession with
            {
                Promotion = succession.Promotion ?? Reject(null, Champion, null, reason),
                Notes =
                [
                    .. succession.Notes,
                    $"Requests without a version are still served by version {state.LastVersion}. To send them to this one, run: oml model alias {_model.Name} {Champion} {candidate.Id.Version}",
                ],
            }
        );
    }

    /// <summary>Returns the scores of the candidate and of the version whose requests an alias would give it; null if they are not compared.</summary>
    public async Task<StoredScoreCheck?> FindScoresAsync(
        string alias,
        CancellationToken cancellationToken
    )
    {
        // A bundle is a version that a person has chosen, and its scores come from another cluster's rows.
        if (
            registration is { SkipsComparison: true } or { Lineage.Bundle: not null }
            || candidate.Evaluations.Count == 0
            || StoredScoreCheck.IsOnline(candidate)
            || ModelSuccession.Holder(_model, alias) is not { } holder
        )
            return null;

        var served = await readVersion(holder, cancellationToken);
        if (alias == registration.PromotionAlias && registration.ReplacedEvaluation is { } rescored)
            return new(candidate, served, rescored);

        while (StoredScoreCheck.IsOnline(served))
        {
            if (
                served.Lineage.Parent is not { } parent
                || parent.Name != _model.Name
                || parent.Version >= served.Id.Version
                || !_model.IsServable(parent.Version)
            )
                return null;
            served = await readVersion(parent.Version, cancellationToken);
        }
        return new(candidate, served);
    }

    // Without a champion the newest version serves, so the alias must keep the requests where they are.
    private ModelSuccession KeepServed(ModelSuccession succession) =>
        succession with
        {
            Held = succession.Held ?? state.LastVersion,
            Follows = true,
        };

    private async Task<string?> FindObjectionAsync(
        string alias,
        CancellationToken cancellationToken
    ) => Gate.FindObjection(alias, await FindScoresAsync(alias, cancellationToken));
}
