using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;

namespace OrleansMl.Grains.Models;

internal sealed partial class ModelGrain
{
    private async Task<PromotionChampion?> FindChampionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    )
    {
        var current =
            FindAlias(_state.Current.Aliases, PromotionPolicy.ChampionAlias)
            ?? FindImplicitChampion(registration);
        if (current is not { } number || !Snapshot().IsServable(number))
            return null;
        var champion = await ReadVersionAsync(number, cancellationToken);
        return new PromotionChampion(number, champion.Evaluations, champion.Warnings);
    }

    private async Task<ModelSuccession> DecideSuccessionAsync(
        ModelRegistration registration,
        PromotionDecision? decision,
        CancellationToken cancellationToken
    )
    {
        var model = Snapshot();
        Dictionary<int, ModelSignature> signatures = [];
        foreach (var number in ModelSuccession.Concerned(model, registration.PromotionAlias))
            signatures[number] = (await ReadVersionAsync(number, cancellationToken)).Signature;
        var succession = ModelSuccession.Decide(
            model,
            _state.Current.ChampionFollows,
            registration.Signature,
            decision,
            signatures
        );
        if (registration.Lineage.QuantizedFrom is null)
            return succession;

        // Quantization can lose accuracy, so being the newest version is not enough to get the traffic.
        var held = FindImplicitChampion(registration);
        var promotion = decision is null ? null : succession.Promotion;
        return succession with
        {
            Promotion = promotion,
            Held = held,
            Follows = succession.Follows || (held is not null && promotion?.Promoted != true),
        };
    }

    /// <summary>Returns the version that a quantized one competes with if there is no champion: the latest, which serves the requests.</summary>
    private int? FindImplicitChampion(ModelRegistration registration) =>
        registration.Lineage.QuantizedFrom is not null
        && FindAlias(_state.Current.Aliases, PromotionPolicy.ChampionAlias) is null
        && Snapshot().LatestVersion is > 0 and var latest
            ? latest
            : null;

    private async Task<ModelVersionSnapshot> ReadVersionAsync(
        int number,
        CancellationToken cancellationToken
    ) =>
        await VersionGrain(number).GetAsync(cancellationToken)
        ?? throw new UnavailableException(
            $"The record of model version {Name}@{number} can't be read; try again."
        );
}
