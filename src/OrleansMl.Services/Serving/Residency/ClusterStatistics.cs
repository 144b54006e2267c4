using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Statistics;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>Sums serving statistics over the silos that respond. Those that serve no models still reject requests.</summary>
internal sealed class ClusterStatistics(
    ServingSilos silos,
    PeerReports peers,
    ILocalSiloDetails here
) : IServingStatistics
{
    public async Task<VersionStatistics> GetAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        await SumAsync(version.Name, version.Version, cancellationToken) is [var sum, ..]
            ? sum
            : new VersionStatistics { Version = version };

    public Task<IReadOnlyList<VersionStatistics>> ListAsync(
        string? model,
        CancellationToken cancellationToken
    ) => SumAsync(model, null, cancellationToken);

    private async Task<IReadOnlyList<VersionStatistics>> SumAsync(
        string? model,
        int? version,
        CancellationToken cancellationToken
    )
    {
        var serving = ModelResidency.CollectResponsesAsync(silos, Read);
        var others = await Task.WhenAll(
            peers
                .Peers.Append(here.SiloAddress)
                .Except(silos.Up().Select(silo => silo.Address))
                .Select(silo => peers.QueryAsync(silo, Read, cancellationToken))
        );
        var rejections = others
            .SelectMany(each => each ?? [])
            .Where(each => each.Recent.Rejected > 0)
            .Select(each => new VersionStatistics
            {
                Version = each.Version,
                Recent = new()
                {
                    Rejected = each.Recent.Rejected,
                    LastRejection = each.Recent.LastRejection,
                },
            });
        return StatisticsSum.Of((await serving).SelectMany(each => each).Concat(rejections));

        Task<IReadOnlyList<VersionStatistics>> Read(IServingSiloService service) =>
            service.StatisticsAsync(model, version, cancellationToken);
    }
}
