using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;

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

    /// <summary>
    /// Checks whether an application's version got the alias after a task was submitted. Online versions do not count, because they can
    /// follow each other faster than a comparison ends.
    /// </summary>
    public static async Task<bool> IsRetrainedDuringAsync(
        IGrainFactory grains,
        PromotedVersion promotion,
        string task,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(promotion.Model.Name);
        var model = await grain.GetAsync(cancellationToken);
        return model?.History.FirstOrDefault(change => change.Alias == promotion.Alias)
                is { From: not null, To: { } holder } move
            && move.At
                > (await grains.GetGrain<IWorkGrain>(task).GetAsync(cancellationToken))?.SubmittedAt
            && await grain.GetVersionAsync(holder, cancellationToken) is { RowClass: not null };
    }
}
