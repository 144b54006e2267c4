using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Tells a promotion that its version replaces a champion which has lost the race of continuous training. It is read from the loop's state,
/// so the flow's document need not mention it.
/// </summary>
internal static class LoopReplacements
{
    /// <summary>Returns null if the version is no replacement for the current champion.</summary>
    public static async Task<Replacement?> FindAsync(
        IOutcomeRowStore? loops,
        ModelSnapshot model,
        ModelVersionId version,
        PromoteDocument request,
        CancellationToken cancellationToken
    ) =>
        loops is not null
        && request.Alias == PromotionPolicy.ChampionAlias
        && (await loops.GetStateAsync(model.Name, cancellationToken)).Race.Replacement is { } found
        && found.Version == version.Version
        && found.Champion == model.Aliases.GetValueOrDefault(request.Alias)
            ? found
            : null;

    /// <summary>
    /// Returns the race's verdict on a fallback; null if the promotion compares as usual. That comparison would use test rows from before the
    /// champion got worse, and rejects any constant. Rows or slices that the user chose still decide.
    /// </summary>
    public static PromotionCheck? FindCheck(Replacement? replacement, PromoteDocument request) =>
        replacement is { Kind: not ReplacementKind.Training }
        && request is { Against: null, Dataset: null, Slices.Count: 0 }
            ? new(IsPassed: true, $"it is {replacement.Describe()}, and {replacement.Finding}")
            : null;
}
