using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Security;

namespace OrleansMl.Services.Deletion;

/// <summary>Applies retention policies and purges the expired trash. It takes the lock for each resource, so users' deletions need not wait long.</summary>
internal sealed partial class DeletionSweep(
    DeletionLock turns,
    DeletionPlanner planner,
    RetentionPlanner retention,
    DeletionCommands commands,
    TrashBin trash,
    TrashRows rows,
    RuleAudit audit,
    IProjects projects,
    TimeProvider time,
    ILogger<DeletionSweep> logger
) : IRetentionPreview
{
    private const string Rule = "retention";

    // A silo routes to the former champion until it has loaded the new one, and a task's caller has yet to read its result.
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    private readonly KeptResources _kept = new();

    public async Task<DeletionResult> SweepAsync(CancellationToken cancellationToken)
    {
        var total = new DeletionResult();
        foreach (var row in await rows.ListPartsAsync(resource: null, cancellationToken))
        {
            if (row.Phase is not TrashPhase.Trashed || row.Entry.PurgeAt <= time.GetUtcNow())
                total = Add(
                    total,
                    await TryAsync(
                        row.Resource,
                        token => PurgeIfExpiredAsync(row.Resource, token),
                        cancellationToken
                    )
                );
        }

        return Add(
            total,
            await ApplyRetentionAsync(
                _ => true,
                dryRun: false,
                time.GetUtcNow() - Grace,
                _kept,
                proposed: null,
                cancellationToken
            )
        );
    }

    /// <summary>Deletes the expired resources of some projects that have not been in use since a time.</summary>
    public Task<DeletionResult> ApplyRetentionAsync(
        Func<string, bool> includesProject,
        bool dryRun,
        DateTimeOffset unusedSince,
        CancellationToken cancellationToken
    ) =>
        ApplyRetentionAsync(
            includesProject,
            dryRun,
            unusedSince,
            new KeptResources(),
            proposed: null,
            cancellationToken
        );

    public Task<DeletionResult> PreviewAsync(
        ResourceRef scope,
        RetentionPolicy? policy,
        CancellationToken cancellationToken
    )
    {
        if (policy is not null)
            RetentionSettings.Check(scope, policy);

        return ApplyRetentionAsync(
            _ => true,
            dryRun: true,
            DateTimeOffset.MaxValue,
            new KeptResources(),
            new() { Resource = scope, Policy = policy },
            cancellationToken
        );
    }

    private async Task<DeletionResult> ApplyRetentionAsync(
        Func<string, bool> includesProject,
        bool dryRun,
        DateTimeOffset unusedSince,
        KeptResources kept,
        RetentionSetting? proposed,
        CancellationToken cancellationToken
    )
    {
        var total = new DeletionResult { IsDryRun = dryRun };
        HashSet<ResourceRef> covered = [];
        foreach (var kind in RetentionPlanner.Kinds)
        {
            var scan = planner.BeginScan(cancellationToken);
            var expired = await retention.FindExpiredAsync(kind, scan, proposed);
            var deferred = kept.SelectDeferred(
                kind,
                expired.Select(each => each.Resource).ToHashSet()
            );
            foreach (var (resource, setting) in expired)
            {
                if (
                    covered.Contains(resource)
                    || deferred.Contains(resource)
                    || !includesProject(resource.ProjectIn(projects))
                )
                    continue;

                if (await PlanAsync(resource, scan) is not { } plan)
                {
                    kept.Add(resource);
                    continue;
                }

                if (plan.Description.UsedUntil > unusedSince)
                    continue;

                covered.UnionWith(plan.Items.Keys);
                total = Add(
                    total,
                    dryRun
                        ? await commands.DeleteAsync(
                            plan,
                            new() { DryRun = true },
                            Rule,
                            cancellationToken
                        ) with
                        {
                            Notes = [],
                        }
                        : await TryAsync(
                            resource,
                            token => ExpireAsync(resource, setting, unusedSince, token),
                            cancellationToken
                        )
                );
            }
        }

        return dryRun && covered.Any(each => each.Kind == DeletionKinds.Model)
            ? total with
            {
                Notes =
                [
                    "Once these model versions are purged, the dataset versions that they were trained on can expire too.",
                ],
            }
            : total;
    }

    /// <summary>Returns null if the resource is in use or does not exist.</summary>
    private async Task<DeletionPlan?> PlanAsync(ResourceRef resource, ClusterScan scan) =>
        await planner.PlanAsync(resource, scan) is { IsRetained: false } plan
        && plan.FindRejection(force: false, projects) is null
            ? plan
            : null;

    private async Task<DeletionResult> ExpireAsync(
        ResourceRef resource,
        RetentionSetting setting,
        DateTimeOffset unusedSince,
        CancellationToken cancellationToken
    )
    {
        // A pin, an alias or another policy may have been set while this call waited for its turn.
        var scan = planner.BeginScan(cancellationToken);
        if (
            !(await scan.ReadAsync<RetentionSetting>(CatalogKinds.Retention)).Contains(setting)
            || await PlanAsync(resource, scan) is not { } plan
            || plan.Description.UsedUntil > unusedSince
        )
            return new();

        var options = new DeleteOptions { Purge = setting.Policy!.Purge };
        return await AuditAsync(
            "resource.delete",
            resource,
            $"retention policy of {setting.Resource}",
            () => commands.DeleteAsync(plan, options, Rule, cancellationToken),
            cancellationToken
        );
    }

    private async Task<DeletionResult> PurgeIfExpiredAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) =>
        await trash.SettleAsync(resource, cancellationToken) is { } row
        && row.Entry.PurgeAt <= time.GetUtcNow()
            ? await AuditAsync(
                "resource.purge",
                resource,
                "expired in the trash",
                () => commands.PurgeAsync(resource, cancellationToken),
                cancellationToken
            )
            : new();

    private async Task<DeletionResult> AuditAsync(
        string action,
        ResourceRef resource,
        string reason,
        Func<Task<DeletionResult>> change,
        CancellationToken cancellationToken
    )
    {
        var entry = await audit.RecordRequestedAsync(
            Rule,
            action,
            resource.Key(),
            reason,
            Guid.NewGuid().ToString("N"),
            cancellationToken
        );
        var result = await change();
        await audit.RecordCompletedAsync(entry, cancellationToken);
        return result with { Notes = [] };
    }

    /// <summary>Makes a change, and turns a failure into a note, so that one resource cannot block all others.</summary>
    private async Task<DeletionResult> TryAsync(
        ResourceRef resource,
        Func<CancellationToken, Task<DeletionResult>> change,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await turns.RunAsync(change, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(error, resource);
            return new() { Notes = [$"The {resource} could not be deleted: {error.Message}"] };
        }
    }

    private static DeletionResult Add(DeletionResult total, DeletionResult next) =>
        total with
        {
            Resources =
            [
                .. total.Resources.Concat(next.Resources).Take(DeletionCommands.MaxListed),
            ],
            Count = total.Count + next.Count,
            Bytes = total.Bytes + next.Bytes,
            Notes = [.. total.Notes.Concat(next.Notes).Take(DeletionCommands.MaxListed)],
        };

    [LoggerMessage(
        LogLevel.Warning,
        "The {Resource} could not be deleted; the next sweep will try again."
    )]
    private partial void LogFailed(Exception error, ResourceRef resource);
}
