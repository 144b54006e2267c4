using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>Tracks the serving silos and their loaded versions. Requests trigger a background poll at most once a second.</summary>
internal sealed partial class ServingSilos(
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    ILocalSiloDetails here,
    ServingSiloClient client,
    WarmSilos warm,
    IOptions<PredictorOptions> options,
    TimeProvider time,
    ILogger<ServingSilos> logger
) : IServingSilos
{
    private static readonly TimeSpan ReportAge = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private IReadOnlyList<ServingSilo> _silos = [];
    private object? _seen;
    private bool _whole;
    private volatile object? _seenWithoutGpus;
    private long _queriedAt;
    private Task _queryTask = Task.CompletedTask;

    public IReadOnlyList<string> Names =>
        [.. Up().Select(silo => silo.Name).Order(StringComparer.Ordinal)];

    /// <summary>Whether any serving silo has a GPU. Takes no lock in a cluster without GPUs, because every prediction reads it.</summary>
    public bool HaveGpus =>
        !ReferenceEquals(_seenWithoutGpus, membership.CurrentSnapshot)
        && Up().Any(static silo => silo.Gpus is not null);

    /// <summary>Returns the active serving silos.</summary>
    public IReadOnlyList<ServingSilo> Up()
    {
        var snapshot = membership.CurrentSnapshot;
        lock (_gate)
        {
            if (ReferenceEquals(_seen, snapshot) && _whole)
                return _silos;
            // A silo's metadata arrives shortly after its membership entry.
            _whole = true;
            List<ServingSilo> up = [];
            foreach (var member in snapshot.Members.Values)
            {
                if (member.Status != SiloStatus.Active)
                    continue;
                var values = metadata.GetSiloMetadata(member.SiloAddress).Metadata;
                _whole &= values.Count > 0;
                if (
                    SiloTags.Contain(
                        values.GetValueOrDefault(SiloMetadataKeys.Roles),
                        SiloRoles.Serve
                    )
                )
                    up.Add(
                        _silos.FirstOrDefault(known => known.Address.Equals(member.SiloAddress))
                            ?? new ServingSilo(
                                member.SiloAddress,
                                values.GetValueOrDefault(SiloMetadataKeys.Name)
                                    ?? member.SiloAddress.ToString(),
                                ReadGpus(values.GetValueOrDefault(SiloMetadataKeys.ServingDevices))
                            )
                    );
            }
            _seen = snapshot;
            _seenWithoutGpus = _whole && up.TrueForAll(silo => silo.Gpus is null) ? snapshot : null;
            _silos = up;
            return up;
        }
    }

    /// <summary>Chooses the silo for a request.</summary>
    /// <param name="but">A silo to exclude because it just failed, or null.</param>
    /// <exception cref="UnavailableException">No serving silo is available.</exception>
    public ServingSilo Choose(ModelVersionId version, ServingSilo? but)
    {
        List<ServingSilo> up = [.. Up().Where(silo => silo != but)];
        if (up.Count == 0)
            throw new UnavailableException(
                but is null
                    ? $"No silo in the cluster has the role '{SiloRoles.Serve}', so model version {version} cannot be served. Start a silo with that role and try again."
                    : $"Silo {but.Name} went down during the request to {version}, and no other serving silo is available; try again."
            );
        QueryAll(up);
        return ChooseAmong(up, version);
    }

    /// <summary>Chooses another silo that would run the version on a GPU; null if there is none.</summary>
    /// <param name="but">A silo to exclude because it just failed, or null.</param>
    public ServingSilo? ChooseWithGpu(
        ModelVersionId version,
        ServingDevice requested,
        ServingSilo? but
    )
    {
        List<ServingSilo> up = [.. Up().Where(silo => silo != but)];
        QueryAll(up);
        var able = up.FindAll(silo =>
            !silo.Address.Equals(here.SiloAddress) && silo.Gpus?.Accepts(version, requested) == true
        );
        return able.Count == 0 ? null : ChooseAmong(able, version);
    }

    /// <summary>Chooses another silo that has not been tried; null if there is none.</summary>
    public ServingSilo? ChoosePeer(ModelVersionId version, IEnumerable<ServingSilo> tried)
    {
        List<ServingSilo> peers =
        [
            .. Up().Except(tried).Where(silo => !silo.Address.Equals(here.SiloAddress)),
        ];
        QueryAll(peers);
        return peers.Count == 0 ? null : ChooseAmong(peers, version);
    }

    public IServingSiloService At(ServingSilo silo) => client.At(silo.Address);

    private static GpuReport? ReadGpus(string? kinds) =>
        kinds is null
            ? null
            : new()
            {
                Working =
                [
                    .. Enum.GetValues<ServingDevice>()
                        .Where(kind =>
                            kinds.Split(',').Contains($"{kind}", StringComparer.OrdinalIgnoreCase)
                        ),
                ],
            };

    private ServingSilo ChooseAmong(List<ServingSilo> up, ModelVersionId version)
    {
        var candidates = warm.Prefer(up, static silo => silo.Address);
        return candidates[
            ReplicaChoice.Choose(
                version,
                [
                    .. candidates.Select(silo => new ReplicaCandidate(
                        silo.Name,
                        silo.HasWarm(version),
                        silo.Busy
                    )),
                ],
                options.Value.CallsPerReplica
            )
        ];
    }

    public Task<InferenceResponse> PredictAsync(
        string silo,
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) => NamedAsync(silo, service => service.PredictAsync(version, request, cancellationToken));

    public Task<ModelResidence> LoadAsync(
        string silo,
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => NamedAsync(silo, service => service.LoadAsync(version, cancellationToken));

    private async Task<T> NamedAsync<T>(string name, Func<IServingSiloService, Task<T>> call)
    {
        var silo = Up().FirstOrDefault(silo => silo.Name == name)
            ?? throw new SiloUnreachableException(
                "the silo is not running, or does not serve models."
            );
        try
        {
            return await call(At(silo));
        }
        catch (Exception error) when (SiloFailures.IsSiloFailure(error))
        {
            throw new SiloUnreachableException(error.Message, error);
        }
    }

    private void QueryAll(List<ServingSilo> up)
    {
        lock (_gate)
        {
            if (
                !_queryTask.IsCompleted
                || time.GetElapsedTime(_queriedAt) < ReportAge && _queriedAt != 0
            )
                return;
            _queriedAt = time.GetTimestamp();
            _queryTask = Task.Run(() => Task.WhenAll(up.Select(QueryAsync)));
        }
    }

    private async Task QueryAsync(ServingSilo silo)
    {
        try
        {
            silo.Reported(await At(silo).ReportAsync(silo.Revision, CancellationToken.None));
        }
        catch (Exception error)
        {
            LogSilent(error, silo.Name);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "Serving silo {Silo} did not report its state; using its previous report."
    )]
    private partial void LogSilent(Exception error, string silo);
}
