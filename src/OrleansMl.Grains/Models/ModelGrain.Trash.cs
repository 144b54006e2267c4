using OrleansMl.Contracts;
using OrleansMl.Core.Models;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Models;

// A version in the trash counts as deleted, but keeps its record, files, reports and dataset hold.
internal sealed partial class ModelGrain : ITrashableModelGrain
{
    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        var (state, model) = (_state.Current, Snapshot());
        if (version is not { } number || !model.HasVersion(number))
            return;

        string[] aliases =
        [
            .. model.Aliases.Where(pair => pair.Value == number).Select(pair => pair.Key),
        ];
        var isApprovedChampion =
            model.Review.IsRequired && aliases.Contains(PromotionPolicy.ChampionAlias);
        if (aliases is [var alias, ..] && (!force || isApprovedChampion))
            throw new ConflictException(
                $"{Name}@{number} has the alias '{alias}'; nothing was deleted."
            );

        var trashed = new TrashedVersion
        {
            Version = number,
            Format = state.Stored?.GetValueOrDefault(number),
            Aliases = aliases,
            Proposal = FindProposal(number),
            IsPipeline = state.IsPipeline,
            WasCompatible = !(number > state.Shared),
            ChampionFollows = state.ChampionFollows,
            NextVersion = model.NextVersion(),
        };
        await _state.CommitAsync(
            WithoutVersions(model, [number], by) with
            {
                Releasing = null,
                Trashed = [.. state.Trashed ?? [], trashed],
            }
        );
        await _catalog.PublishAsync(BuildCatalogChange);
        await push.SendAsync(Name);
        await VersionGrain(number)
            .AsReference<ITrashableGrain>()
            .TrashAsync(version, force, by, cancellationToken);
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (state.Trashed?.FirstOrDefault(each => each.Version == version) is not { } trashed)
            return;
        if (state.Exists() && state.IsPipeline != trashed.IsPipeline)
            throw new ConflictException(
                $"{Name}@{version} cannot be restored, because '{Name}' is now the name of a {(state.IsPipeline ? "pipeline" : "model")}."
            );

        await VersionGrain(trashed.Version)
            .AsReference<ITrashableGrain>()
            .RestoreAsync(version, by, cancellationToken);
        await _state.CommitAsync(WithAliasesOf(trashed, WithRestored(trashed), by));
        await _catalog.PublishAsync(BuildCatalogChange);
        await push.SendAsync(Name);
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (state.Trashed?.FirstOrDefault(each => each.Version == version) is { } trashed)
        {
            await _state.CommitAsync(
                state with
                {
                    Trashed = [.. state.Trashed.Except([trashed])],
                    Releasing = [trashed.Version],
                }
            );
            await ReleaseDeletedAsync(cancellationToken);
        }

        if (version is not null || !_state.Exists || !await IsEmptyAsync(cancellationToken))
            return;

        // Caches, results and lineage identify a served version by its number, so only then must the numbers stay taken.
        if (state.HasDeletedServable)
            await _state.CommitAsync(
                new ModelState { Deleted = state.Deleted, HasDeletedServable = true }
            );
        else
            await _state.ClearAsync();
    }

    public Task<bool> IsEmptyAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            !_state.Current.Exists() && _state.Current is { Pending: null, Trashed: null or [] }
        );

    public async Task ForgetRunAsync(string run, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        var others = state
            .Commands.Where(command =>
                !$"{command.CommandId}/".StartsWith($"run/{run}/", StringComparison.Ordinal)
            )
            .ToList();
        if (others.Count < state.Commands.Count)
            await _state.CommitAsync(state with { Commands = others });
    }

    private ModelState WithRestored(TrashedVersion trashed)
    {
        var (state, number) = (_state.Current, trashed.Version);
        state = state with
        {
            Trashed = [.. state.Trashed!.Except([trashed])],
            Deleted = [.. state.Deleted!.Where(each => each != number)],
            IsPipeline = trashed.IsPipeline,
            UpdatedAt = time.GetUtcNow(),
        };
        if (trashed.Proposal is { } proposal)
            state = WithProposal(state, proposal);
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

            state = WithAliasMoved(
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
