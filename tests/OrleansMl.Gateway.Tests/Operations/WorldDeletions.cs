using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Deletion;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>Deletes at once through the world's grains, so its trash is always empty.</summary>
internal sealed class WorldDeletions(IGrainFactory grains) : IDeletions
{
    public async Task<DeletionResult> DeleteAsync(
        ResourceRef resource,
        DeleteOptions options,
        string by,
        CancellationToken cancellationToken
    )
    {
        await (
            resource.Kind switch
            {
                DeletionKinds.Dataset => grains
                    .GetGrain<IDatasetGrain>(resource.Whole().Name)
                    .DeleteAsync(resource.Version(), cancellationToken),
                DeletionKinds.Schedule => grains
                    .GetGrain<IBatchScheduleGrain>(resource.Name)
                    .DeleteAsync(cancellationToken),
                _ => throw Missing(resource),
            }
        );
        return new();
    }

    public Task<DeletionResult> RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    ) => throw Missing(resource);

    public Task<DeletionResult> PreviewPurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => throw Missing(resource);

    public Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        string? confirmation,
        CancellationToken cancellationToken
    ) => throw Missing(resource);

    public Task PinAsync(ResourceRef resource, string by, CancellationToken cancellationToken) =>
        throw Missing(resource);

    public Task ClearProjectAsync(string project, string by, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task<IReadOnlyList<TrashEntry>> ListTrashAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<TrashEntry>>([]);

    public Task<IReadOnlyList<string>> ListTrashOwnersAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    public Task<DeletionResult> ApplyRetentionAsync(
        string[] projects,
        bool dryRun,
        string? confirmation,
        CancellationToken cancellationToken
    ) => SweepAsync(cancellationToken);

    public Task<DeletionResult> SweepAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new DeletionResult());

    private static NotFoundException Missing(ResourceRef resource) =>
        new($"The {resource} was not found.");
}
