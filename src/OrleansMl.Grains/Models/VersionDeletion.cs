using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;

namespace OrleansMl.Grains.Models;

/// <summary>Decides whether model versions may be deleted, and derives the state after a deletion or a restore.</summary>
internal sealed class VersionDeletion(string name, ModelAliases modelAliases, TimeProvider time)
{
    public ModelState Trash(ModelState state, int number, bool force, string by)
    {
        var model = state.ToSnapshot(name);
        string[] aliases =
        [
            .. model.Aliases.Where(pair => pair.Value == number).Select(pair => pair.Key),
        ];
        var isApprovedChampion =
            model.Review.IsRequired && aliases.Contains(PromotionPolicy.ChampionAlias);
        if (aliases is [var alias, ..] && (!force || isApprovedChampion))
            throw new ConflictException(
                $"{name}@{number} has the alias '{alias}'; nothing was deleted."
            );

        var trashed = new TrashedVersion
        {
            Version = number,
            Format = state.Stored?.GetValueOrDefault(number),
            Aliases = aliases,
            Proposal = ModelReview.FindProposal(state, number),
            IsPipeline = state.IsPipeline,
            WasCompatible = !(number > state.Shared),
            ChampionFollows = state.ChampionFollows,
            NextVersion = model.NextVersion(),
        };
        return WithoutVersion(state, number, by) with
        {
            Trashed = [.. state.Trashed ?? [], trashed],
        };
    }

    public ModelState Restore(ModelState state, TrashedVersion trashed, string by) =>
        WithAliasesOf(trashed, WithRestored(state, trashed), by);

    private ModelState WithoutVersion(ModelState state, int number, string by)
    {
        var model = state.ToSnapshot(name);
        foreach (var (alias, target) in model.Aliases.Where(pair => pair.Value == number))
            state = modelAliases.Move(state, alias, null, $"version {target} was deleted", by);

        var remaining = model.Versions().Where(model.IsServable).Except([number]).ToList();
        var latest = remaining.LastOrDefault();
        var shared = remaining.LastOrDefault(each => each <= state.Shared);
        return state with
        {
            LastVersion = latest,
            Shared = shared == 0 || shared == latest ? null : shared,
            ChampionFollows =
                state.ChampionFollows && state.Aliases.ContainsKey(PromotionPolicy.ChampionAlias),
            Proposals = [.. state.Proposals.Where(each => each.Version != number)],
            Stored = state.Stored?.Where(pair => pair.Key != number).ToDictionary(),
            Deleted = [.. state.Deleted ?? [], number],
            HasDeletedServable = state.HasDeletedServable || model.IsServable(number),
            UpdatedAt = time.GetUtcNow(),
        };
    }

    private ModelState WithRestored(ModelState state, TrashedVersion trashed)
    {
        var number = trashed.Version;
        state = state with
        {
            Trashed = [.. state.Trashed!.Except([trashed])],
            Deleted = [.. state.Deleted!.Where(each => each != number)],
            IsPipeline = trashed.IsPipeline,
            UpdatedAt = time.GetUtcNow(),
        };
        if (trashed.Proposal is { } proposal)
            state = ModelReview.WithProposal(state, proposal);
        if (trashed.Format is { } format)
            return state with
            {
                Stored = new Dictionary<int, string>(state.Stored ?? new Dictionary<int, string>())
                {
                    [number] = format,
                },
            };

        var latest = Math.Max(state.LastVersion, number);
        var shared = Math.Max(
            state.Shared ?? state.LastVersion,
            trashed.WasCompatible ? number : 0
        );
        return state with
        {
            LastVersion = latest,
            Shared = shared == 0 || shared == latest ? null : shared,
        };
    }

    /// <summary>Gives a version its aliases back, unless that would take requests from a version that got them in the meantime.</summary>
    private ModelState WithAliasesOf(TrashedVersion trashed, ModelState state, string by)
    {
        var hasSuccessor = state.LastVersion >= trashed.NextVersion;
        foreach (var alias in trashed.Aliases.Except(state.Aliases.Keys))
        {
            var isChampion = alias == PromotionPolicy.ChampionAlias;
            if (isChampion && hasSuccessor)
                continue;

            state = modelAliases.Move(
                state,
                alias,
                trashed.Version,
                $"version {trashed.Version} was restored",
                by
            );
            if (isChampion)
                state = state with { ChampionFollows = trashed.ChampionFollows };
        }

        return state;
    }
}
