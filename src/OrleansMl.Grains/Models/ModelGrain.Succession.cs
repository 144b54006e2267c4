using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;

namespace OrleansMl.Grains.Models;

internal sealed partial class ModelGrain
{
    private async Task<PromotionChampion?> FindChampionAsync(CancellationToken cancellationToken)
    {
        if (
            FindAlias(_state.Current.Aliases, PromotionPolicy.ChampionAlias) is not { } number
            || !Snapshot().IsServable(number)
        )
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
        return ModelSuccession.Decide(
            model,
            _state.Current.ChampionFollows,
            registration.Signature,
            decision,
            signatures
        );
    }

    private async Task<ModelVersionSnapshot> ReadVersionAsync(
        int number,
        CancellationToken cancellationToken
    ) =>
        await VersionGrain(number).GetAsync(cancellationToken)
        ?? throw new UnavailableException(
            $"The record of model version {Name}@{number} can't be read; try again."
        );
}
