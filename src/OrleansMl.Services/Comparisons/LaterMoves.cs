using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Comparisons;

/// <summary>Keeps an automatic promotion that had to wait from undoing a decision that was made meanwhile.</summary>
internal static class LaterMoves
{
    /// <summary>Describes a rollback or a retraining that moved the alias after the version was registered; null if there is none.</summary>
    public static async Task<string?> FindAsync(
        IModelGrain grain,
        PromotedVersion promotion,
        CancellationToken cancellationToken
    )
    {
        var model = await grain.GetAsync(cancellationToken);
        if (
            model?.History.FirstOrDefault(change => change.Alias == promotion.Alias)
                is not { From: { } from, To: { } holder } move
            || await grain.GetVersionAsync(promotion.Model.Version, cancellationToken)
                is not { } version
            || move.At <= version.CreatedAt
        )
            return null;

        var isRetrained =
            version.Lineage.Parent is { } parent
            && parent.Name == model.Name
            && parent.Version != holder
            && model.IsServable(holder)
            && (await grain.GetVersionAsync(holder, cancellationToken))?.Lineage.Run
                != version.Lineage.Run;
        return holder < from || isRetrained
            ? $"the alias was moved from version {from} to {holder} after {version.Id} was registered"
            : null;
    }
}
