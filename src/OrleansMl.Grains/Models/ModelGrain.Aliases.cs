using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Models;

// Aliases: moving them and keeping their history.
internal sealed partial class ModelGrain
{
    public async Task<ModelSnapshot> MoveAliasAsync(
        AliasMove move,
        CancellationToken cancellationToken
    )
    {
        CommandIds.Check(move.CommandId);
        ModelChecks.CheckAlias(move.Alias);
        await CompletePendingAsync(cancellationToken);
        if (FindCommand(move.CommandId) is { } command)
            return ReplayAliasMove(command, move);

        var state = _state.Current;
        if (!state.Exists())
            throw new NotFoundException($"Model '{Name}' was not found.");
        if (move.Version is { } version)
            RequireVersion(version);

        var from = FindAlias(state.Aliases, move.Alias);
        if (move.Expected is { } expected && expected != (from ?? 0))
            throw new ConflictException(
                $"The request expected alias '{move.Alias}' of model '{Name}' to {(expected == 0 ? "be unset" : $"point to version {expected}")}, but the alias {(from is null ? "is unset" : $"points to version {from}")}. Check the model's current aliases and try again."
            );
        CheckAliasLimit(move.Version is null ? null : move.Alias);
        if (move.Alias == PromotionPolicy.ChampionAlias)
            RequireApproved(move.Version);

        var next = WithAliasMoved(
            state,
            move.Alias,
            move.Version,
            move.Reason,
            ChangeNotes.CallerOr(move.By)
        );
        ChangeNotes.Add(
            $"{DescribeAliasMove(move.Alias, from, move.Version)}{(move.Reason.Length > 0 ? $": {move.Reason}" : "")}"
        );

        // Pointing champion at the newest version declares callers compatible with it; any other move pins the alias.
        if (move.Alias == PromotionPolicy.ChampionAlias)
        {
            if (move.Version == state.LastVersion)
                next = next with { Shared = null };
            else
                next = next with { ChampionFollows = false };
        }

        await _state.CommitAsync(
            WithCommand(
                next,
                new ModelCommand
                {
                    CommandId = move.CommandId,
                    Alias = move.Alias,
                    Target = move.Version,
                    Aliases = next.Aliases,
                    Moves = next.Moves,
                    LastVersion = next.LastVersion,
                }
            )
        );

        await _catalog.PublishAsync(BuildCatalogChange);
        await push.SendAsync(Name);
        return Snapshot();
    }

    private static string DescribeAliasMove(string alias, int? from, int? to) =>
        $"{alias}: {(from is null ? "no version" : $"version {from}")} -> {(to is null ? "no version" : $"version {to}")}";

    /// <summary>Reconstructs the original response to a retried alias move.</summary>
    private ModelSnapshot ReplayAliasMove(ModelCommand command, AliasMove move)
    {
        if (command.Alias != move.Alias || command.Target != move.Version)
            throw new ConflictException(
                $"Command id '{command.CommandId}' was already used for a different command on model '{Name}'; choose a new id for a new command."
            );

        var laterMoves = (int)Math.Min(_state.Current.Moves - command.Moves, int.MaxValue);
        return Snapshot() with
        {
            LatestVersion = command.LastVersion,
            Aliases = command.Aliases ?? new Dictionary<string, int>(),
            History = [.. _state.Current.History.Skip(laterMoves)],
        };
    }

    private ModelState WithAliasMoved(
        ModelState state,
        string alias,
        int? to,
        string reason,
        string by
    )
    {
        var from = FindAlias(state.Aliases, alias);
        if (from == to)
            return state;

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
            History = [change, .. state.History.Take(_options.HistoryLimit - 1)],
            Moves = state.Moves + 1,
        };
    }

    private void CheckAliasLimit(string? alias)
    {
        var aliases = _state.Current.Aliases;
        if (
            alias is not null
            && !aliases.ContainsKey(alias)
            && aliases.Count >= _options.AliasLimit
        )
            throw new ConflictException(
                $"Model '{Name}' has {aliases.Count} aliases, the maximum allowed; remove one before adding '{alias}'."
            );
    }
}
