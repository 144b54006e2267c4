using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Services.Training;

/// <summary>Warns if <c>start_from</c> leads to weights that were rolled back, as <c>latest</c> does after a rollback.</summary>
public static class RolledBackStart
{
    /// <summary>Returns null if the version is sound, or if the configuration chose it by its number.</summary>
    /// <param name="start">The version that <c>start_from</c> resolved to.</param>
    public static async Task<string?> FindWarningAsync(
        IGrainFactory grains,
        TrainingConfig config,
        ModelVersionId? start,
        CancellationToken cancellationToken
    )
    {
        if (start is not { } id || config.StartFrom is not { } from)
            return null;
        if (
            ModelStepReference.Parse(from.Model)?.Reference is [_, ..] reference
            && reference.All(char.IsAsciiDigit)
        )
            return null;

        var grain = grains.GetGrain<IModelGrain>(id.Name);
        if (await grain.GetAsync(cancellationToken) is not { } model)
            return null;

        var traffic = await grains
            .GetGrain<IModelTrafficGrain>(id.Name)
            .GetAsync(cancellationToken);
        if (
            await FindAncestorAsync(
                grain,
                id,
                Rollbacks.ByVersion(model, traffic),
                cancellationToken
            )
            is not { } rolledBack
        )
            return null;

        var finding =
            rolledBack == id
                ? $"{id} was rolled back"
                : $"{id} descends from {rolledBack}, which was rolled back";
        var remedy = model.Aliases.ContainsKey(PromotionPolicy.ChampionAlias)
            ? $"start from {id.Name}@{PromotionPolicy.ChampionAlias}"
            : "name its alias in start_from";
        return $"{finding}, and this training continues from its weights. To continue from the served version, {remedy}.";
    }

    /// <summary>Follows the parents to the first version that has served, and returns it if it was rolled back.</summary>
    private static async Task<ModelVersionId?> FindAncestorAsync(
        IModelGrain grain,
        ModelVersionId start,
        IReadOnlyDictionary<int, bool> rollbacks,
        CancellationToken cancellationToken
    )
    {
        var oldest = rollbacks.Where(each => each.Value).Min(each => (int?)each.Key);
        var id = start;
        while (id.Version >= oldest)
        {
            if (rollbacks.TryGetValue(id.Version, out var isRolledBack))
                return isRolledBack ? id : (ModelVersionId?)null;

            var version = await grain.GetVersionAsync(id.Version, cancellationToken);
            if (
                version?.Lineage.Parent is not { } parent
                || parent.Name != id.Name
                || parent.Version >= id.Version
            )
                break;
            id = parent;
        }
        return null;
    }
}
