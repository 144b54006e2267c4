using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Configuration;
using Orleans.Runtime;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Reads the cluster status from local membership, catalog counts and one call to the pool. The cost does not grow with the number of
/// registered resources.
/// </summary>
internal sealed class ClusterStatusReader(
    IGrainFactory grains,
    ICatalog catalog,
    AccessPolicy policy,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    IMembershipTable table,
    IClusterUpgrade upgrade,
    ClusterLinks links,
    ILocalSiloDetails here,
    IOptions<ClusterOptions> cluster,
    TimeProvider time,
    WarmSilos? warm = null
)
{
    private const string Left = "Left";

    // Other calls wait out longer database outages, but a status request should report them. Shorter than the client's per-attempt timeout.
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(8);

    /// <summary>The software's version.</summary>
    public static string Version { get; } =
        typeof(ClusterStatusReader)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion.Split('+')[0]
        ?? "0";

    /// <summary>Reads the status, with only the counts and tasks of the caller's projects.</summary>
    /// <exception cref="UnavailableException">The database or the pool does not respond.</exception>
    public async Task<ClusterStatus> ReadAsync(
        AccessGrant caller,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(QueryTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            cancellationToken
        );
        try
        {
            return await QueryAsync(caller, either.Token).WaitAsync(either.Token);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new UnavailableException(
                $"The database or the training pool did not respond within {QueryTimeout.TotalSeconds:0} s. See GET /health for this silo's problems.",
                error
            );
        }
    }

    private async Task<ClusterStatus> QueryAsync(
        AccessGrant caller,
        CancellationToken cancellationToken
    )
    {
        var pool = grains
            .GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key)
            .GetAsync(cancellationToken);
        var runs = CountAsync(CatalogKinds.TrainingRun, ResourceKind.Task);
        var datasets = CountAsync(CatalogKinds.Dataset, ResourceKind.Dataset);
        var models = CountAsync(CatalogKinds.Model, ResourceKind.Model);
        var versions = CountAsync(CatalogKinds.ModelVersion, ResourceKind.Model);
        var silos = ReadSilosAsync(cancellationToken);
        var upgrading = upgrade.IsOpenAsync(cancellationToken);
        var rollback = catalog.FindRollbackAsync(cancellationToken);
        await Task.WhenAll(pool, runs, datasets, models, versions, silos, upgrading, rollback);
        return new ClusterStatus
        {
            ClusterId = cluster.Value.ClusterId,
            Version = Version,
            Silos = await silos,
            Upgrading = await upgrading,
            BrokenLinks = [.. links.Status.Broken, .. links.Status.Evictions],
            Rollback = (await rollback).IsRecent(time) ? await rollback : null,
            Pool = policy.Filter(await pool, caller),
            Runs = (await runs).ToDictionary(
                count => CatalogPages.Status(count.Key),
                count => count.Value
            ),
            Datasets = (await datasets).Values.Sum(),
            Models = (await models).Values.Sum(),
            ModelVersions = (await versions).Values.Sum(),
        };

        Task<IReadOnlyDictionary<string, long>> CountAsync(string rows, ResourceKind kind) =>
            catalog.CountAsync(
                rows,
                policy.Visible(caller, Permission.Read, kind),
                cancellationToken
            );
    }

    /// <summary>Lists the active gateways from local membership, without remote calls. Omits those that are warming up if others exist.</summary>
    public IReadOnlyList<GatewayEndpoint> ReadGateways()
    {
        var gateways = membership
            .CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active)
            .Select(member =>
                (
                    member.Name,
                    member.SiloAddress,
                    metadata.GetSiloMetadata(member.SiloAddress).Metadata
                )
            )
            .Where(member => member.Metadata.ContainsKey(SiloMetadataKeys.GatewayUrl))
            .ToList();
        return
        [
            .. (warm?.Prefer(gateways, member => member.SiloAddress) ?? gateways)
                .OrderBy(member => member.Name, StringComparer.Ordinal)
                .Select(member => new GatewayEndpoint
                {
                    Silo = member.Metadata.GetValueOrDefault(SiloMetadataKeys.Name, member.Name),
                    Url = member.Metadata[SiloMetadataKeys.GatewayUrl],
                    GrpcUrl = member.Metadata.GetValueOrDefault(SiloMetadataKeys.GrpcUrl),
                }),
        ];
    }

    /// <summary>Finalizes an upgrade if every silo runs this silo's release.</summary>
    /// <exception cref="ConflictException">A silo runs a different release.</exception>
    public async Task FinishUpgradeAsync(CancellationToken cancellationToken)
    {
        var silos = await ReadSilosAsync(cancellationToken);
        var release = metadata
            .GetSiloMetadata(here.SiloAddress)
            .Metadata.GetValueOrDefault(SiloMetadataKeys.Version);
        if (silos.FirstOrDefault(silo => !IsGone(silo) && silo.Version != release) is { } other)
            throw new ConflictException(
                $"The upgrade cannot be finished until all silos run the same release: silo {other.Name} runs {other.Version ?? "an unknown release"} and {here.Name} runs {release}. Upgrade or stop {other.Name}, then try again."
            );
        await upgrade.FinishAsync(cancellationToken);
    }

    private static bool IsGone(SiloSnapshot silo) => silo.Status is Left or nameof(SiloStatus.Dead);

    // Hide a dead silo that was replaced under the same name; show one that was not.
    private async Task<SiloSnapshot[]> ReadSilosAsync(CancellationToken cancellationToken)
    {
        List<ClusterMember> members =
        [
            .. membership
                .CurrentSnapshot.Members.Values.GroupBy(member => member.Name)
                .SelectMany(group =>
                {
                    var alive = group.Where(member => !member.Status.IsTerminating()).ToList();
                    return alive.Count > 0
                        ? alive
                        : group.OrderByDescending(member => member.SiloAddress.Generation).Take(1);
                })
                .OrderBy(member => member.Name, StringComparer.Ordinal),
        ];
        var left = members.Exists(member => member.Status == SiloStatus.Dead)
            ? await ReadLeftAsync(cancellationToken)
            : [];
        return
        [
            .. members.Select(member =>
                Describe(
                    member,
                    left.Contains(member.SiloAddress) ? Left : member.Status.ToString()
                )
            ),
        ];
    }

    // The table records who declared a silo dead. After a graceful stop, that is the silo itself.
    private async Task<HashSet<SiloAddress>> ReadLeftAsync(CancellationToken cancellationToken) =>
        [
            .. (await table.ReadAllAsync(cancellationToken))
                .Members.Select(member => member.Item1)
                .Where(entry =>
                    entry.Status == SiloStatus.Dead
                    && entry.SuspectTimes is [.., var (last, _)]
                    && last.Equals(entry.SiloAddress)
                )
                .Select(entry => entry.SiloAddress),
        ];

    private SiloSnapshot Describe(ClusterMember member, string status)
    {
        var siloMetadata = metadata.GetSiloMetadata(member.SiloAddress).Metadata;
        return new SiloSnapshot
        {
            Name = siloMetadata.GetValueOrDefault(SiloMetadataKeys.Name, member.Name),
            Address = member.SiloAddress.ToParsableString(),
            Status = status,
            Roles = List(SiloMetadataKeys.Roles),
            Accelerators = List(SiloMetadataKeys.Accelerators),
            MemoryBytes = long.TryParse(
                siloMetadata.GetValueOrDefault(SiloMetadataKeys.Memory),
                CultureInfo.InvariantCulture,
                out var bytes
            )
                ? bytes
                : 0,
            Labels = siloMetadata
                .Where(fact =>
                    fact.Key.StartsWith(SiloMetadataKeys.LabelPrefix, StringComparison.Ordinal)
                )
                .ToDictionary(
                    fact => fact.Key[SiloMetadataKeys.LabelPrefix.Length..],
                    fact => fact.Value
                ),
            GatewayUrl = siloMetadata.GetValueOrDefault(SiloMetadataKeys.GatewayUrl),
            Version = siloMetadata.GetValueOrDefault(SiloMetadataKeys.Version),
        };

        string[] List(string key) =>
            siloMetadata
                .GetValueOrDefault(key, "")
                .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
