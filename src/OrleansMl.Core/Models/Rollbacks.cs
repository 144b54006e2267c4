using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Models;

public static class Rollbacks
{
    private const string RolledBack = "rolled-back";

    /// <summary>
    /// Returns the versions that were promoted or were canaries, each with whether it has been rolled back since. The alias <c>champion</c>
    /// decides; a model that never had it is judged by its other aliases.
    /// </summary>
    public static IReadOnlyDictionary<int, bool> ByVersion(
        ModelSnapshot model,
        TrafficSnapshot traffic
    )
    {
        var aliases = model.History.Reverse().ToLookup(change => change.Alias);
        var deciding = aliases.Contains(PromotionPolicy.ChampionAlias)
            ? aliases.Where(alias => alias.Key == PromotionPolicy.ChampionAlias)
            : aliases;

        Dictionary<int, bool> isRolledBack = [];
        var events = deciding.SelectMany(ListMoves).Concat(ListFailedCanaries(traffic));
        foreach (var change in events.OrderBy(change => change.At))
            isRolledBack[change.Version] = change.IsRollback;
        return isRolledBack;
    }

    /// <summary>A move to an earlier version rolls back every later one that the alias has passed through.</summary>
    private static IEnumerable<Change> ListMoves(IEnumerable<AliasChange> oldestFirst)
    {
        Stack<int> promoted = [];
        foreach (var move in oldestFirst)
        {
            if (move.To is not { } target)
                continue;

            // The history may not reach back to the alias's creation.
            if (promoted.Count == 0 && move.From is { } first)
                promoted.Push(first);
            while (promoted.TryPeek(out var version) && version > target)
                yield return new(promoted.Pop(), move.At, IsRollback: true);
            promoted.Push(target);
            yield return new(target, move.At, IsRollback: false);
        }
    }

    private static IEnumerable<Change> ListFailedCanaries(TrafficSnapshot traffic)
    {
        foreach (var decision in traffic.Decisions)
        {
            if (decision is { Kind: RolledBack, Candidate: { } version })
                yield return new(version, decision.At, IsRollback: true);
        }
    }

    private sealed record Change(int Version, DateTimeOffset At, bool IsRollback);
}
