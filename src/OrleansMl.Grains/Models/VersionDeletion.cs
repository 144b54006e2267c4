using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;

namespace OrleansMl.Grains.Models;

/// <summary>Decides whether model versions may be deleted, and derives the state after a deletion or a restore.</summary>
internal sealed class VersionDeletion(
    string name,
    ModelAliases modelAliases,
    Func<int, CancellationToken, Task<ModelVersionSnapshot>> readVersion,
    TimeProvider time
)
{
    /// <summary>Deletes one version, or all if none is given. Returns null if there is nothing to delete.</summary>
    public async Task<ModelState?> DeleteAsync(
        ModelState state,
        int? version,
        string by,
        CancellationToken cancellationToken
    )
    {
        var model = state.ToSnapshot(name);
        int[] versions = [.. model.Versions().Where(each => version is null || each == version)];
        if (versions.Length == 0)
            return null;

        if (
            model.Review.IsRequired
            && ModelAliases.Find(model.Aliases, PromotionPolicy.ChampionAlias) is { } champion
            && versions.Contains(champion)
        )
            throw new ConflictException(
                $"{name} requires approval, so its champion, version {champion}, can't be deleted. Approve another version first, or stop requiring approval."
            );
        if (version is { } single)
            await RequireSuccessorAsync(model, single, cancellationToken);

        var next = WithoutVersions(state, versions, by);
        // Caches, results and lineage identify a served version by its number, so only then must the numbers stay taken.
        return version is null && !next.HasDeletedServable ? new ModelState() : next;
    }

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
        return WithoutVersions(state, [number], by) with
        {
            Releasing = null,
            Trashed = [.. state.Trashed ?? [], trashed],
        };
    }

    public ModelState Restore(ModelState state, TrashedVersion trashed, string by) =>
        WithAliasesOf(trashed, WithRestored(state, trashed), by);

    /// <summary>Deleting the champion sends its requests to the newest remaining version, which must be fit to take them.</summary>
    private async Task RequireSuccessorAsync(
        ModelSnapshot model,
        int version,
        CancellationToken cancellationToken
    )
    {
        var successor = model
            .Versions()
            .LastOrDefault(each => each != version && model.IsServable(each));
        if (
            successor == 0
            || !model.IsServable(version)
            || ModelAliases.Find(model.Aliases, PromotionPolicy.ChampionAlias) != version
        )
            return;

        var objection = FindSuccessorProblem(
            model,
            await readVersion(version, cancellationToken),
            await readVersion(successor, cancellationToken)
        );
        if (objection is not null)
            throw new ConflictException(
                $"{name}@{version} is the champion. Deleting the champion would send its requests to version {successor}, but that version {objection}. Move or delete the alias '{PromotionPolicy.ChampionAlias}' first."
            );
    }

    private static string? FindSuccessorProblem(
        ModelSnapshot model,
        ModelVersionSnapshot champion,
        ModelVersionSnapshot successor
    )
    {
        var number = successor.Id.Version;
        if (SignatureChanges.Find(champion.Signature, successor.Signature) is { } change)
            return change;
        if (model.Proposals.Any(each => each.Version == number && each.IsApproved == false))
            return "was declined";

        var isNewer = number > champion.Id.Version;
        if (model.StageOf(number) == VersionStage.Retired)
            return isNewer ? "was rolled back" : null;

        // A flow's comparison or a canary can reject a trained version without leaving a decision on it.
        return
            successor.Promotion is { Promoted: false }
            || (isNewer && successor.Lineage is not { Run: null, QuantizedFrom: null })
            ? "was not promoted"
            : null;
    }

    private ModelState WithoutVersions(ModelState state, int[] versions, string by)
    {
        var model = state.ToSnapshot(name);
        foreach (var (alias, target) in model.Aliases.Where(pair => versions.Contains(pair.Value)))
            state = modelAliases.Move(state, alias, null, $"version {target} was deleted", by);

        int[] released = [.. versions.Where(model.IsServable)];
        var remaining = model.Versions().Where(model.IsServable).Except(versions).ToList();
        var latest = remaining.LastOrDefault();
        var shared = remaining.LastOrDefault(each => each <= state.Shared);
        return state with
        {
            LastVersion = latest,
            Shared = shared == 0 || shared == latest ? null : shared,
            ChampionFollows =
                state.ChampionFollows && state.Aliases.ContainsKey(PromotionPolicy.ChampionAlias),
            Proposals = [.. state.Proposals.Where(each => !versions.Contains(each.Version))],
            Stored = state.Stored?.Where(pair => !versions.Contains(pair.Key)).ToDictionary(),
            Deleted = [.. state.Deleted ?? [], .. versions],
            Releasing = released.Length > 0 ? released : null,
            HasDeletedServable = state.HasDeletedServable || released.Length > 0,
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
