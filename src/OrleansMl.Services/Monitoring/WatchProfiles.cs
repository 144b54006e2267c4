using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.FirstTraffic;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Monitoring;

/// <summary>Caches version profiles on this silo. A profile's inputs are immutable within a policy revision, so entries need no revalidation. Thread-safe.</summary>
internal sealed class WatchProfiles(
    IModelSource models,
    IGrainFactory grains,
    IProjects projects,
    ILocalArtifacts? artifacts = null
) : IExplanationReferences, IDatabaseCache
{
    private static readonly WatchPolicy Unwatched = new();
    private const int MaxCached = 1_024;
    private readonly ConcurrentDictionary<
        (ModelVersionId Version, long Revision, bool IsRevoked),
        VersionProfile
    > _profiles = new();

    public Task<VersionProfile> GetAsync(
        ModelVersionId version,
        RouteSnapshot route,
        CancellationToken cancellationToken
    ) => GetAsync(version, route.Serving, cancellationToken);

    /// <summary>Gets a version's profile under a policy, using defaults if monitoring is off.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public async Task<VersionProfile> GetAsync(
        ModelVersionId version,
        ServingPolicySnapshot serving,
        CancellationToken cancellationToken
    )
    {
        var policy = serving.Policy.Watch ?? Unwatched;
        // A reference dataset that is no longer shared is treated like one that was deleted.
        var isRevoked =
            policy.Reference is { } reference
            && !projects.MayRead(
                projects.OwnerOf(version.Name),
                ResourceKind.Dataset,
                reference.Name
            );
        var key = (version, serving.Revision, isRevoked);
        if (_profiles.TryGetValue(key, out var known))
            return known;

        var record = await models.FindVersionAsync(version, cancellationToken)
            ?? throw new NotFoundException($"Model version {version} was not found.");
        var rows = policy.Reference ?? record.Lineage.Dataset;
        var profile =
            policy.Reference is null && record.Lineage.Bundle?.Reference is { } bundled
                ? await BuildBundledAsync(record, bundled, policy, cancellationToken)
                : Build(
                    record,
                    isRevoked || record.Lineage.Protects(rows)
                        ? null
                        : await FindAsync(rows, cancellationToken),
                    policy
                );
        if (_profiles.Count >= MaxCached)
            _profiles.Clear();
        _profiles[key] = profile;
        return profile;
    }

    /// <summary>Forgets the profiles, because an erasure may have changed their reference datasets.</summary>
    public void Clear() => _profiles.Clear();

    /// <inheritdoc/>
    public void DropCached() => _profiles.Clear();

    private static VersionProfile Build(
        ModelVersionSnapshot version,
        DatasetManifest? reference,
        WatchPolicy policy
    ) =>
        TrafficPlans.AddTo(
            ProfileBuilder.Build(version, reference, policy),
            version,
            reference,
            policy
        );

    private async Task<VersionProfile> BuildBundledAsync(
        ModelVersionSnapshot version,
        ArtifactId file,
        WatchPolicy policy,
        CancellationToken cancellationToken
    )
    {
        var reference = await BundledReference.ReadAsync(artifacts, file, cancellationToken);
        var profile = Build(version, reference.Drift, policy);
        return profile with
        {
            Distance = profile.Distance is { } distance ? distance with { Bundled = file } : null,
            Descriptors = [.. profile.Descriptors.Select(plan => plan with { Bundled = file })],
        };
    }

    private async Task<DatasetManifest?> FindAsync(
        DatasetVersionId? reference,
        CancellationToken cancellationToken
    ) =>
        // A private dataset is no reference either.
        reference is { } id
        && await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .DescribeVersionAsync(id.Version, cancellationToken)
            is { Policy: null } manifest
            ? manifest
            : null;
}
