using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Models;

// Versions that have a number but are not served: those stored in another format than ONNX, and deleted ones.
internal sealed partial class ModelGrain
{
    public Task<int> GetNextVersionAsync(CancellationToken cancellationToken)
    {
        var next = _state.Current.Pending?.Version.Id.Version + 1 ?? Snapshot().NextVersion();
        if (next == 1)
            DeactivateOnIdle();
        return Task.FromResult(next);
    }

    public async Task<int> RegisterStoredVersionAsync(
        string commandId,
        string format,
        CancellationToken cancellationToken
    )
    {
        ModelChecks.CheckName(Name);
        CommandIds.Check(commandId);
        await CompletePendingAsync(cancellationToken);
        if (FindCommand(commandId) is { Registered: { } registered })
            return registered;

        var state = _state.Current;
        if (state.IsPipeline)
            throw new ConflictException(
                $"'{Name}' is a pipeline; choose another name for the model."
            );

        var (version, now) = (Snapshot().NextVersion(), time.GetUtcNow());
        var next = state with
        {
            Stored = new Dictionary<int, string>(state.Stored ?? new Dictionary<int, string>())
            {
                [version] = format,
            },
            CreatedAt = state.Exists() ? state.CreatedAt : now,
            UpdatedAt = now,
        };
        await _state.CommitAsync(
            WithCommand(next, new ModelCommand { CommandId = commandId, Registered = version })
        );
        await _catalog.PublishAsync(BuildCatalogChange);
        await push.SendAsync(Name);
        return version;
    }

    public async Task DeleteAsync(int? version, string by, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var model = Snapshot();
        int[] versions = [.. model.Versions().Where(each => version is null || each == version)];
        if (versions.Length == 0)
            return;

        if (
            model.Review.IsRequired
            && FindAlias(model.Aliases, PromotionPolicy.ChampionAlias) is { } champion
            && versions.Contains(champion)
        )
            throw new ConflictException(
                $"{Name} requires approval, so its champion, version {champion}, can't be deleted. Approve another version first, or stop requiring approval."
            );
        if (version is { } single)
            await RequireSuccessorAsync(model, single, cancellationToken);

        var next = WithoutVersions(model, versions, by);
        // Caches, results and lineage identify a served version by its number, so only then must the numbers stay taken.
        if (version is null && !next.HasDeletedServable)
            next = new ModelState();
        await _state.CommitAsync(next);

        await _catalog.PublishAsync(BuildCatalogChange);
        await push.SendAsync(Name);
        await ReleaseDeletedAsync(cancellationToken);
    }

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
            || FindAlias(model.Aliases, PromotionPolicy.ChampionAlias) != version
        )
            return;

        var objection = FindObjection(
            model,
            await ReadVersionAsync(version, cancellationToken),
            await ReadVersionAsync(successor, cancellationToken)
        );
        if (objection is not null)
            throw new ConflictException(
                $"{Name}@{version} is the champion. Deleting the champion would send its requests to version {successor}, but that version {objection}. Move or delete the alias '{PromotionPolicy.ChampionAlias}' first."
            );
    }

    private static string? FindObjection(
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

    private ModelState WithoutVersions(ModelSnapshot model, int[] versions, string by)
    {
        var state = _state.Current;
        foreach (var (alias, target) in model.Aliases.Where(pair => versions.Contains(pair.Value)))
            state = WithAliasMoved(state, alias, null, $"version {target} was deleted", by);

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

    /// <summary>Releases the records, files and datasets of deleted versions. Every step is idempotent.</summary>
    private async Task ReleaseDeletedAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Releasing is not { } versions)
            return;

        foreach (var number in versions)
        {
            var owner = $"model/{Name}@{number}";
            var record = await VersionGrain(number).GetAsync(cancellationToken);
            if (record?.Lineage.Dataset is { } dataset)
                await GrainFactory
                    .GetGrain<IDatasetGrain>(dataset.Name)
                    .ReleaseAsync(owner, cancellationToken);
            await references.ReleaseAsync(owner, cancellationToken);
            await VersionGrain(number).DeleteAsync(cancellationToken);

            // No reports are stored while silos of release 0.2.0 may run.
            if (await upgrade.KnowsAsync(IClusterUpgrade.Since020, cancellationToken))
                await GrainFactory
                    .GetGrain<IModelReportGrain>($"{Name}@{number}")
                    .DeleteAsync(cancellationToken);
        }
        await _state.CommitAsync(PurgedHistory.Trim(_state.Current) with { Releasing = null });
    }

    private void RequireVersion(int version)
    {
        var model = Snapshot();
        if (model.HasVersion(version))
            return;

        throw new NotFoundException(
            model.DeletedVersions?.Contains(version) == true
                ? model.ExplainNotServable(version)
                : $"Model '{Name}' has no version {version}; its versions are 1 to {model.NextVersion() - 1}."
        );
    }
}
