using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Publishing;

/// <summary>Publishes aliases to devices. An alias is resolved on each request, so every kind of promotion and rollback reaches them.</summary>
public sealed class DevicePublications(IGrainFactory grains, IDevicePackages? packages = null)
{
    public async Task<PublishedAlias> ResolveAsync(
        string name,
        string alias,
        CancellationToken cancellationToken
    )
    {
        if (await grains.GetGrain<IModelGrain>(name).GetAsync(cancellationToken) is not { } model)
            return new(name, alias);

        var settings = await GetSettingsAsync(name, cancellationToken);
        return await ResolveAsync(
            model,
            alias,
            settings.GetValueOrDefault(alias),
            cancellationToken
        );
    }

    public async Task<IReadOnlyList<DevicePublication>> ListAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        var model = await RequireModelAsync(name, cancellationToken);
        var settings = await GetSettingsAsync(name, cancellationToken);
        var published = settings.Keys.Where(alias => settings[alias].IsPublished);
        var aliases = await Task.WhenAll(
            model
                .Aliases.Keys.Union(published)
                .Order(StringComparer.Ordinal)
                .Select(alias =>
                    ResolveAsync(model, alias, settings.GetValueOrDefault(alias), cancellationToken)
                )
        );
        return Array.ConvertAll(aliases, alias => alias.ToPublication());
    }

    public async Task<DevicePublication> PublishAsync(
        string name,
        string alias,
        PublicationRequest request,
        CancellationToken cancellationToken
    )
    {
        var model = await RequireModelAsync(name, cancellationToken);
        if (!model.Aliases.TryGetValue(alias, out var stable))
            throw NoAlias(name, alias);

        CheckRollout(model, alias, request);
        foreach (var version in new[] { stable, request.Canary }.OfType<int>())
        {
            if (!model.IsServable(version))
                throw new NotFoundException(model.ExplainNotServable(version));
            if (await FindObstacleAsync(new(name, version), cancellationToken) is { } obstacle)
                throw new InvalidInputException(obstacle);
        }

        var setting = new AliasSetting
        {
            IsPublished = true,
            Canary = request.Canary,
            Fraction = request.Fraction ?? 0,
            Stable = stable,
            MovedAt = AliasSetting.FindLastMove(model, alias),
        };
        return await SetAsync(name, alias, setting, cancellationToken);
    }

    public async Task<DevicePublication> UnpublishAsync(
        string name,
        string alias,
        CancellationToken cancellationToken
    )
    {
        var model = await RequireModelAsync(name, cancellationToken);
        var settings = await GetSettingsAsync(name, cancellationToken);
        if (!model.Aliases.ContainsKey(alias) && !settings.ContainsKey(alias))
            throw NoAlias(name, alias);

        return await SetAsync(name, alias, new AliasSetting(), cancellationToken);
    }

    public Task<IReadOnlyDictionary<string, AliasSetting>> GetSettingsAsync(
        string model,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IModelDevicesGrain>(model).GetAsync(cancellationToken);

    public Task<DeviceVersion> GetVersionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => GrainOf(version).GetAsync(cancellationToken);

    /// <summary>Returns the reason why devices cannot run a version, or null. Starts no task.</summary>
    public async Task<string?> FindObstacleAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (await GetVersionAsync(version, cancellationToken) is { Files: not null })
            return null;
        if (packages is null)
            return "This cluster cannot package models for devices.";

        try
        {
            await packages.CheckAsync(new PackageRequest(version), batch: 0, cancellationToken);
            return null;
        }
        catch (InvalidInputException error)
        {
            return $"Devices run only neural networks that the cluster has trained or fine-tuned, and that a federated job can start from. For {version}, a job would fail with: {error.Message}";
        }
    }

    private static void CheckRollout(ModelSnapshot model, string alias, PublicationRequest request)
    {
        if (request.Canary.HasValue != request.Fraction.HasValue)
            throw new InvalidInputException(
                "A staged rollout needs both 'canary' and 'fraction', got only one."
            );
        if (request.Canary is not { } canary)
            return;

        if (request.Fraction is not (> 0 and <= 1))
            throw new InvalidInputException(
                $"fraction: expected a number above 0 and at most 1, got {request.Fraction}."
            );
        if (canary == model.Aliases[alias])
            throw new ConflictException(
                $"canary: version {canary} already has the alias '{alias}'. Choose another version."
            );
        if (!new ServingGate(model).MayServe(canary, alias))
            throw new ConflictException(
                $"canary: '{model.Name}' requires approval, which version {canary} does not have. Propose it, and approve it with --keep-alias."
            );
    }

    private async Task<DevicePublication> SetAsync(
        string model,
        string alias,
        AliasSetting setting,
        CancellationToken cancellationToken
    )
    {
        await grains
            .GetGrain<IModelDevicesGrain>(model)
            .SetAsync(alias, setting, cancellationToken);
        return (await ResolveAsync(model, alias, cancellationToken)).ToPublication();
    }

    private async Task<PublishedAlias> ResolveAsync(
        ModelSnapshot model,
        string alias,
        AliasSetting? setting,
        CancellationToken cancellationToken
    )
    {
        return new(
            model.Name,
            alias,
            setting,
            model.Aliases.TryGetValue(alias, out var stable) ? await ReadAsync(stable) : null,
            setting?.FindCanary(model, alias) is { } canary ? await ReadAsync(canary) : null
        );

        Task<DeviceVersion> ReadAsync(int number)
        {
            var version = GrainOf(new(model.Name, number));
            return setting is { IsPublished: true }
                ? version.PackageAsync(cancellationToken)
                : version.GetAsync(cancellationToken);
        }
    }

    private IDeviceVersionGrain GrainOf(ModelVersionId version) =>
        grains.GetGrain<IDeviceVersionGrain>($"{version}");

    private async Task<ModelSnapshot> RequireModelAsync(
        string name,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<IModelGrain>(name).GetAsync(cancellationToken)
        ?? throw new NotFoundException($"Model '{name}' was not found.");

    private static NotFoundException NoAlias(string model, string alias) =>
        new(
            $"Model '{model}' has no alias '{alias}'. Devices follow an alias: set one with 'oml model alias'."
        );
}
