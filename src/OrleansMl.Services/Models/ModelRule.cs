using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Models;

/// <summary>A version takes along its training run, which holds the same files, and the tasks that evaluated it.</summary>
internal sealed class ModelRule(
    IGrainFactory grains,
    ResourceUsers users,
    IEnumerable<IModelRegistry> registries,
    IEnumerable<ModelAttachment> attachments,
    IResourceRows rows,
    Derivations derivations,
    LineageStubs stubs,
    ModelCleanup cleanup,
    ModelBelongings belongings,
    CalledVersions called
) : GrainRule<IModelGrain>(DeletionKinds.Model, grains)
{
    // A registered model has no catalog row until it has a version.
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan)
    {
        var models = await scan.ListAsync(CatalogKinds.Model, Kind);
        foreach (var registry in registries)
            models = models.UnionBy(
                from each in await registry.ListAsync(scan.Token)
                select new ListedResource(new(Kind, each.Model), CreatedAt: default),
                each => each.Resource
            );
        return models;
    }

    public override async Task<IEnumerable<ListedResource>> ListVersionsAsync(
        IReadOnlySet<string> names,
        ClusterScan scan
    )
    {
        var versions = (await scan.ReadVersionsAsync(names)).Select(each =>
            ToListed(each.Id.Name, each.Id.Version, each.CreatedAt)
        );
        foreach (var registry in registries)
            versions = versions.UnionBy(
                from each in await registry.ListVersionsAsync(names, scan.Token)
                select ToListed(each.Version.Name, each.Version.Version, each.CreatedAt),
                each => each.Resource
            );
        return versions;

        ListedResource ToListed(string name, int version, DateTimeOffset createdAt)
        {
            var model = new ResourceRef(Kind, name);
            return new(model.At(version), createdAt, name, model);
        }
    }

    public override async Task<IEnumerable<ResourceRef>> ListInUseAsync(
        IReadOnlyList<ListedResource> expired,
        ClusterScan scan
    ) =>
        from model in await scan.ReadAsync<ModelSummary>(CatalogKinds.Model)
        from version in model.Aliases.Values.Append(model.LatestVersion)
        select new ResourceRef(Kind, model.Name).At(version);

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        var model = await scan.OnceAsync(resource.Whole().Name, () =>
            GrainOf(resource).GetAsync(scan.Token)
        );
        if (resource.Version() is { } version)
        {
            if (model?.HasVersion(version) != true)
                return null;

            // A model ends with its last version.
            var description = await DescribeVersionAsync(resource, model, version, scan);
            return model.Versions().All(each => each == version)
                ? await WithBelongingsAsync(description, model.Name, scan)
                : description;
        }

        if (model is null)
            return await IsRegisteredAsync(resource.Name, scan.Token) ? new() : null;

        // The served version goes last and is restored first, so that its requests never reach another version.
        var runs = (await scan.ReadAsync<TrainingRunSummary>(CatalogKinds.TrainingRun)).Where(run =>
            run.Model == model.Name && !model.HasVersion(run.Version?.Version ?? 0)
        );
        var whole = new ResourceDescription
        {
            Parts =
            [
                .. model.Versions().OrderBy(each => each == Resolve(model, "")).Select(resource.At),
            ],
            Attachments =
            [
                .. runs.Select(run => new ResourceRef(DeletionKinds.Run, run.Id.Value)),
                .. await scan.FindTasksAsync(resource),
            ],
            Dependents = [.. await users.FindAsync(resource, scan)],
            Notes = (await ActiveVersions.ListRoutedAsync(Grains, model, scan)).Exists(
                model.HasVersion
            )
                ? [ModelCleanup.TrafficNote]
                : [],
        };
        return await WithBelongingsAsync(whole, model.Name, scan);
    }

    public override Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        Task.FromResult(false);

    public override async Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) =>
        [
            $"model/{resource.Name}",
            $"report/{resource.Name}",
            .. await rows.ListFileOwnersAsync(resource, cancellationToken),
        ];

    public override async Task TrashAsync(
        ResourceRef resource,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (force && resource.Version() is { } version)
            await cleanup.StopTrafficAsync(
                new(resource.Whole().Name, version),
                by,
                cancellationToken
            );

        await base.TrashAsync(resource, force, by, cancellationToken);
        await rows.TrashAsync(resource, cancellationToken);
        await stubs.MarkAsync(resource.Key(), isDeleted: true, cancellationToken);
    }

    public override async Task RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    )
    {
        await base.RestoreAsync(resource, by, cancellationToken);
        await rows.RestoreAsync(resource, cancellationToken);
        await stubs.MarkAsync(resource.Key(), isDeleted: false, cancellationToken);
    }

    public override async Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken)
    {
        var name = resource.Whole().Name;
        await base.PurgeAsync(resource, cancellationToken);
        await rows.PurgeAsync(resource, cancellationToken);

        if (resource.Version() is { } version)
        {
            await cleanup.PurgeVersionAsync(new(name, version), cancellationToken);
            await stubs.PurgeAsync(resource.Key(), cancellationToken);
            await stubs.ExpireAsync(new(name, version), cancellationToken);
        }

        if (
            await Grains.GetGrain<ITrashableModelGrain>(name).IsEmptyAsync(cancellationToken)
            && !await IsRegisteredAsync(name, cancellationToken)
        )
            await cleanup.PurgeModelAsync(name, cancellationToken);
    }

    private async Task<ResourceDescription> WithBelongingsAsync(
        ResourceDescription description,
        string model,
        ClusterScan scan
    )
    {
        description = description with { Belongings = await belongings.ListDataAsync(model, scan) };
        foreach (var attachment in attachments)
            description = await attachment.DescribeAsync(description, model, scan);
        return description;
    }

    private ValueTask<bool> IsRegisteredAsync(string model, CancellationToken cancellationToken) =>
        registries
            .ToAsyncEnumerable()
            .AnyAsync(
                async (registry, token) => await registry.ContainsAsync(model, token),
                cancellationToken
            );

    private async Task<ResourceDescription> DescribeVersionAsync(
        ResourceRef resource,
        ModelSnapshot model,
        int version,
        ClusterScan scan
    )
    {
        List<string> notes = [];
        List<Dependent> dependents =
        [
            .. model
                .Aliases.Where(alias => alias.Value == version)
                .Select(alias => new Dependent($"the alias '{alias.Key}' of {resource.Name}")),
        ];
        dependents.AddRange(
            await users.FindAsync(
                resource,
                scan,
                reference => Resolve(model, reference),
                isOnlyVersion: model.Versions().All(each => each == version)
            )
        );
        dependents.AddRange(await FindDerivedAsync(resource, scan));
        foreach (var attachment in attachments)
            dependents.AddRange(await attachment.FindDependentsAsync(model, version, scan));
        if ((await ActiveVersions.ListRoutedAsync(Grains, model, scan)).Contains(version))
        {
            dependents.Add(new($"the traffic policy of '{model.Name}'"));
            notes.Add(ModelCleanup.TrafficNote);
        }

        // Like calls that name no version, these do not prevent the deletion of the whole model.
        if (
            (
                await scan.OnceAsync($"calls {model.Name}", () =>
                    called.ListRecentAsync(model.Name, scan.Token)
                )
            ).Contains(resource.Name)
        )
            dependents.Add(new($"recent calls of {resource.Name} by its number", resource.Whole()));

        if (model.RowClasses?.Earlier.Any(each => each.Version == version) == true)
            notes.Add(
                $"{resource.Name} serves an earlier class of the application. Without it, predictions with that class may fail."
            );

        if (Resolve(model, "") == version)
            notes.Add(
                model.Versions().LastOrDefault(each => each != version && model.IsServable(each))
                    is > 0
                        and var next
                    ? $"Without {resource.Name}, requests that name no version go to version {next}."
                    : $"Without {resource.Name}, the model serves no requests."
            );

        List<ResourceRef> attached = [.. await scan.FindTasksAsync(resource)];
        if (
            (await ListServedAsync(resource, scan))
                .FirstOrDefault(each => each.Id.Version == version)
                ?.Run is
            { } run
        )
            attached.Add(new(DeletionKinds.Run, run.Value));

        return new()
        {
            Attachments = attached,
            Dependents = dependents,
            Notes = notes,
            Obstacle =
                model.Review.IsRequired && Resolve(model, PromotionPolicy.ChampionAlias) == version
                    ? $"{model.Name} requires approval, so its champion, version {version}, can't be deleted. Approve another version first, or stop requiring approval."
                    : null,
            IsRetained = await IsRetainedAsync(model, version, scan),
            UsedUntil = model.History.FirstOrDefault(change => change.From == version)?.At,
        };
    }

    private async Task<bool> IsRetainedAsync(ModelSnapshot model, int version, ClusterScan scan) =>
        version == model.LatestVersion
        || version == model.Shared
        || ClassSuccession.Needs(model.RowClasses, version)
        || version == model.StoredVersions?.Keys.DefaultIfEmpty().Max()
        || model.StageOf(version) == VersionStage.Candidate
        || await registries
            .ToAsyncEnumerable()
            .AnyAsync(
                async (registry, _) => await registry.RetainsAsync(new(model.Name, version), scan),
                scan.Token
            );

    private async Task<List<Dependent>> FindDerivedAsync(ResourceRef version, ClusterScan scan)
    {
        List<Dependent> dependents = [];
        foreach (var step in await derivations.FindUsesAsync(version.Key(), scan.Token))
        {
            if (
                LineageStubs.IsPurged(step)
                || ResourceRefs.OfHolder(step.Made) is not { Kind: DeletionKinds.Model } derived
            )
                continue;

            // Fine-tuning a version needs its encoders and its unquantized original, but not the version that it started from.
            if (
                await Grains.GetGrain<IModelVersionGrain>(derived.Name).GetAsync(scan.Token) is
                { Lineage: var lineage }
            )
                dependents.Add(
                    new(derived)
                    {
                        IsBlocking = false,
                        Retains = $"{lineage.Parent}" != version.Name,
                    }
                );
        }

        return dependents;
    }

    private static Task<IReadOnlyList<ModelVersionSummary>> ListServedAsync(
        ResourceRef resource,
        ClusterScan scan
    ) =>
        scan.ReadAsync<ModelVersionSummary>(CatalogKinds.ModelVersion, $"{resource.Whole().Name}@");

    /// <summary>Returns the version that a reference leads to; 0 for an alias that is not set.</summary>
    private static int Resolve(ModelSnapshot model, string reference) =>
        reference is "" or "latest"
            ? VersionReferences.NumberOf(model, reference)
            : model.Aliases.GetValueOrDefault(reference);
}
