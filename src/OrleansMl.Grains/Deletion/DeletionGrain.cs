using Microsoft.Extensions.Hosting;
using Orleans.Concurrency;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Deletion;

/// <summary>Gives all deletions one place in the cluster, so that a restore cannot race a purge. The catalog holds their progress.</summary>
[GrainType("deletion")]
[Reentrant]
internal sealed class DeletionGrain(
    DeletionLock turns,
    DeletionCommands commands,
    DeletionSweep sweep,
    TrashBin trash,
    IHostApplicationLifetime lifetime
) : Grain, IDeletions
{
    public const string Key = "cluster";

    public async Task<DeletionResult> DeleteAsync(
        ResourceRef resource,
        DeleteOptions options,
        string by,
        CancellationToken cancellationToken
    )
    {
        ResourceRefs.Parse(resource.Kind, resource.Name);
        return options.DryRun
            ? await commands.DeleteAsync(resource, options, by, cancellationToken)
            : await turns.RunAsync(
                token => commands.DeleteAsync(resource, options, by, token),
                cancellationToken
            );
    }

    public async Task<DeletionResult> RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    )
    {
        ResourceRefs.Parse(resource.Kind, resource.Name);
        return await turns.RunAsync(
            token => commands.RestoreAsync(resource, by, token),
            cancellationToken
        );
    }

    public async Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        string? confirmation,
        CancellationToken cancellationToken
    )
    {
        ResourceRefs.Parse(resource.Kind, resource.Name);
        return await turns.RunAsync(
            token => commands.PurgeAsync(resource, confirmation, token),
            cancellationToken
        );
    }

    public Task<DeletionResult> PreviewPurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) =>
        commands.PreviewPurgeAsync(
            ResourceRefs.Parse(resource.Kind, resource.Name),
            cancellationToken
        );

    public async Task PinAsync(ResourceRef resource, string by, CancellationToken cancellationToken)
    {
        ResourceRefs.Parse(resource.Kind, resource.Name);
        await turns.RunAsync(token => commands.PinAsync(resource, by, token), cancellationToken);
    }

    public Task ClearProjectAsync(string project, string by, CancellationToken cancellationToken) =>
        turns.RunAsync(
            token => commands.ClearProjectAsync(new(DeletionKinds.Project, project), by, token),
            cancellationToken
        );

    public async Task<IReadOnlyList<TrashEntry>> ListTrashAsync(
        CancellationToken cancellationToken
    ) => (await commands.ListTrashAsync(cancellationToken)).ConvertAll(row => row.Entry);

    public async Task<IReadOnlyList<string>> ListTrashOwnersAsync(
        CancellationToken cancellationToken
    ) =>
        await trash.ListOwnersAsync(
            (await commands.ListTrashAsync(cancellationToken)).Select(row =>
                (row.Resource, row.Tracked)
            ),
            cancellationToken
        );

    public Task<DeletionResult> ApplyRetentionAsync(
        string[] projects,
        bool dryRun,
        string? confirmation,
        CancellationToken cancellationToken
    ) =>
        sweep.ApplyRetentionAsync(
            projects.ToHashSet().Contains,
            dryRun,
            confirmation,
            lifetime.ApplicationStopping
        );

    public Task<DeletionResult> SweepAsync(CancellationToken cancellationToken) =>
        sweep.SweepAsync(lifetime.ApplicationStopping);
}
