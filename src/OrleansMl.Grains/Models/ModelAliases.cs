using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;

namespace OrleansMl.Grains.Models;

/// <summary>Validates alias moves and applies them to a model's state and history.</summary>
internal sealed class ModelAliases(string name, ModelOptions options, TimeProvider time)
{
    public static int? Find(IReadOnlyDictionary<string, int> aliases, string alias) =>
        aliases.TryGetValue(alias, out var version) ? version : null;

    public static string DescribeMove(string alias, int? from, int? to) =>
        $"{alias}: {(from is null ? "no version" : $"version {from}")} -> {(to is null ? "no version" : $"version {to}")}";

    /// <summary>Validates and applies a caller's move, and records it for retries and for the audit log.</summary>
    /// <param name="latest">The version that serves because there is no champion; otherwise null.</param>
    public ModelState Apply(ModelState state, AliasMove move, ModelVersionSnapshot? latest)
    {
        if (!state.Exists())
            throw new NotFoundException($"Model '{name}' was not found.");
        if (move.Version is { } version)
            state.RequireVersion(name, version);

        var gate = new ServingGate(state.ToSnapshot(name));
        gate.Require(move);
        CheckLimit(state, move.Version is null ? null : move.Alias);

        var from = Find(state.Aliases, move.Alias);
        var next = Move(
            state,
            move.Alias,
            move.Version,
            move.Reason,
            ChangeNotes.CallerOr(move.By)
        );
        ChangeNotes.Add(
            $"{DescribeMove(move.Alias, from, move.Version)}{(move.Reason.Length > 0 ? $": {move.Reason}" : "")}"
        );

        if (gate.FindUndone(move, latest) is { } undone)
            next = Suspend(next, next.History[0] with { From = undone });
        else if (move.Resume && gate.FindSuspension(move.Alias) is not null)
        {
            next = Resume(next, move.Alias);
            ChangeNotes.Add("automatic promotions resumed");
        }

        // Pointing champion at the newest version declares callers compatible with it; any other move pins the alias.
        if (move.Alias == PromotionPolicy.ChampionAlias)
        {
            if (move.Version == state.LastVersion)
                next = next with { Shared = null };
            else
                next = next with { ChampionFollows = false };
        }

        var command = new ModelCommand
        {
            CommandId = move.CommandId,
            Alias = move.Alias,
            Target = move.Version,
            Aliases = next.Aliases,
            Moves = next.Moves,
            LastVersion = next.LastVersion,
        };
        return next.WithCommand(command, options.RecentCommands);
    }

    /// <summary>Reconstructs the original response to a retried alias move.</summary>
    public ModelSnapshot Replay(ModelState state, ModelCommand command, AliasMove move)
    {
        if (command.Alias != move.Alias || command.Target != move.Version)
            throw ModelCommands.IdReused(name, command);

        var laterMoves = (int)Math.Min(state.Moves - command.Moves, int.MaxValue);
        return state.ToSnapshot(name) with
        {
            LatestVersion = command.LastVersion,
            Aliases = command.Aliases ?? new Dictionary<string, int>(),
            History = [.. state.History.Skip(laterMoves)],
        };
    }

    /// <summary>Moves an alias without validation. A null target removes it.</summary>
    public ModelState Move(ModelState state, string alias, int? to, string reason, string by)
    {
        var from = Find(state.Aliases, alias);
        if (from == to)
            return state;

        // A rollback is over once the alias is gone, or has the undone version or a newer one.
        if (state.Suspensions?.Any(each => each.Alias == alias && to < each.From) == false)
            state = Resume(state, alias);

        var aliases = new Dictionary<string, int>(state.Aliases);
        if (to is { } version)
            aliases[alias] = version;
        else
            aliases.Remove(alias);

        var change = new AliasChange
        {
            Alias = alias,
            From = from,
            To = to,
            At = time.GetUtcNow(),
            Reason = reason,
            By = by,
        };
        return state with
        {
            Aliases = aliases,
            History = [change, .. state.History.Take(options.HistoryLimit - 1)],
            Moves = state.Moves + 1,
        };
    }

    /// <summary>Pins the champion alias. Without the alias, requests would go to the newest version, which has not been reviewed.</summary>
    public ModelState PinChampion(ModelState state, string reason, string by)
    {
        var next = state with { ChampionFollows = false };
        if (Find(state.Aliases, PromotionPolicy.ChampionAlias) is not null)
            return next;

        var serving =
            state.LastVersion > 0 ? state.Shared ?? state.LastVersion : state.Stored!.Keys.Max();
        return Move(next, PromotionPolicy.ChampionAlias, serving, reason, by);
    }

    public void CheckLimit(ModelState state, string? alias)
    {
        var aliases = state.Aliases;
        if (alias is not null && !aliases.ContainsKey(alias) && aliases.Count >= options.AliasLimit)
            throw new ConflictException(
                $"Model '{name}' has {aliases.Count} aliases, the maximum allowed; remove one before adding '{alias}'."
            );
    }

    /// <summary>Suspends automatic promotions. After several rollbacks, the newest version that was undone counts.</summary>
    public ModelState Suspend(ModelState state, AliasChange rollback)
    {
        var earlier = state.Suspensions?.FirstOrDefault(each => each.Alias == rollback.Alias);
        var suspension = rollback with
        {
            From = earlier?.From > rollback.From ? earlier.From : rollback.From,
            At = time.GetUtcNow(),
        };
        return state with
        {
            Suspensions = [suspension, .. Resume(state, rollback.Alias).Suspensions ?? []],
        };
    }

    private static ModelState Resume(ModelState state, string alias) =>
        state with
        {
            Suspensions = state.Suspensions?.Where(each => each.Alias != alias).ToArray()
                is [_, ..] others
                ? others
                : null,
        };
}
