using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Backtests;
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
    ExpiryPlanner expiry,
    DeletionCommands commands,
    TrashBin trash,
    TrashRows rows,
    RuleAudit audit,
    IProjects projects,
    TimeProvider time,
    ILogger<DeletionSweep> logger
) : IRetentionPreview
{
    /// <summary>The author of the sweep's deletions.</summary>
    public const string Rule = "retention";

    // A silo routes to the former champion until it has loaded the new one, and a task's caller has yet to read its result.
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    // A client submits its backtest right after the upload.
    private static readonly TimeSpan UploadGrace = TimeSpan.FromHours(1);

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

        total = Add(total, await PurgeUploadsAsync(cancellationToken));
        var unusedSince = time.GetUtcNow() - Grace;
        var planned = await expiry.PlanAsync(
            _ => true,
            cancellationToken,
            unusedSince: unusedSince,
            kept: _kept
        );
        return Add(total, await ExpireAllAsync(planned, unusedSince, cancellationToken));
    }

    /// <summary>Deletes the expired resources of some projects.</summary>
    public async Task<DeletionResult> ApplyRetentionAsync(
        Func<string, bool> includesProject,
        bool dryRun,
        string? confirmation,
        CancellationToken cancellationToken
    )
    {
        var planned = await expiry.PlanAsync(
            resource => includesProject(resource.ProjectIn(projects)),
            cancellationToken
        );
        if (dryRun)
            return await DescribeAsync(planned, cancellationToken);

        // Nothing is left if a sweep, or this request before its retry, came first.
        if (planned.Count > 0)
            Confirmations.Require(confirmation, ConfirmationOf(planned));
        return await ExpireAllAsync(planned, DateTimeOffset.MaxValue, cancellationToken);
    }

    public async Task<DeletionResult> PreviewAsync(
        ResourceRef scope,
        RetentionPolicy? policy,
        CancellationToken cancellationToken
    )
    {
        if (policy is not null)
            RetentionSettings.Check(scope, policy);

        // The policy also answers for what its deletions leave to other policies, such as a purged model's training data.
        var planned = await expiry.PlanAsync(
            IsInProject,
            cancellationToken,
            new() { Resource = scope, Policy = policy }
        );
        var anyway = (await expiry.PlanAsync(IsInProject, cancellationToken))
            .Select(each => (each.Plan.Root, each.IsPurged))
            .ToHashSet();
        planned.RemoveAll(each =>
            each.Setting.Resource != scope && anyway.Contains((each.Plan.Root, each.IsPurged))
        );
        return await DescribeAsync(planned, cancellationToken);

        bool IsInProject(ResourceRef resource) =>
            resource.ProjectIn(projects) == scope.ProjectIn(projects);
    }

    private static string ConfirmationOf(List<Expiry> planned) =>
        Confirmations.Of(
            from each in planned
            from resource in each.Plan.Items.Keys
            select (resource, each.IsPurged)
        );

    private async Task<DeletionResult> DescribeAsync(
        List<Expiry> planned,
        CancellationToken cancellationToken
    )
    {
        var total = new DeletionResult { IsDryRun = true, Confirmation = ConfirmationOf(planned) };
        foreach (var each in planned)
            total = Add(
                total,
                await commands.DeleteAsync(
                    each.Plan,
                    new() { DryRun = true, Purge = each.IsPurged },
                    Rule,
                    cancellationToken
                )
            );

        return total with
        {
            Notes = planned.Exists(each =>
                each is { Plan.Root.Kind: DeletionKinds.Model, IsPurged: false }
            )
                ?
                [
                    "Once these model versions are purged, the dataset versions that they were trained on can expire too.",
                ]
                : [],
        };
    }

    private async Task<DeletionResult> ExpireAllAsync(
        List<Expiry> planned,
        DateTimeOffset unusedSince,
        CancellationToken cancellationToken
    )
    {
        var total = new DeletionResult();
        foreach (var each in planned)
            total = Add(
                total,
                await TryAsync(
                    each.Plan.Root,
                    token => ExpireAsync(each, unusedSince, token),
                    cancellationToken
                )
            );

        return total;
    }

    private async Task<DeletionResult> ExpireAsync(
        Expiry planned,
        DateTimeOffset unusedSince,
        CancellationToken cancellationToken
    )
    {
        // A pin, an alias, another policy or another part may have appeared while this call waited for its turn.
        var resource = planned.Plan.Root;
        var setting = planned.Setting;
        var scan = planner.BeginScan(cancellationToken);
        if (
            !(await scan.ReadAsync<RetentionSetting>(CatalogKinds.Retention)).Contains(setting)
            || await expiry.PlanIfUnusedAsync(resource, scan) is not { } plan
            || plan.Description.UsedUntil > unusedSince
            || !plan.Items.Keys.All(planned.Plan.Items.ContainsKey)
        )
            return new();

        var options = new DeleteOptions { Purge = planned.IsPurged };
        return await AuditAsync(
            "resource.delete",
            resource,
            $"retention policy of {setting.Resource}",
            () => commands.DeleteAsync(plan, options, Rule, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Purges the rows that were uploaded for a backtest which was never submitted, or ended without deleting them.</summary>
    private async Task<DeletionResult> PurgeUploadsAsync(CancellationToken cancellationToken)
    {
        var total = new DeletionResult();
        var datasets = await planner
            .BeginScan(cancellationToken)
            .ListAsync(CatalogKinds.Dataset, DeletionKinds.Dataset);
        foreach (var (dataset, createdAt, _, _) in datasets)
        {
            if (
                BacktestUploads.IsUpload(dataset.Name)
                && createdAt + UploadGrace < time.GetUtcNow()
            )
                total = Add(
                    total,
                    await TryAsync(
                        dataset,
                        token => PurgeIfUnusedAsync(dataset, token),
                        cancellationToken
                    )
                );
        }

        return total;
    }

    private async Task<DeletionResult> PurgeIfUnusedAsync(
        ResourceRef upload,
        CancellationToken cancellationToken
    ) =>
        await planner.PlanAsync(upload, planner.BeginScan(cancellationToken)) is { } plan
        && plan.FindRejection(force: false, projects) is null
            ? await AuditAsync(
                "resource.delete",
                upload,
                "left over from a backtest",
                () => commands.DeleteAsync(plan, new() { Purge = true }, Rule, cancellationToken),
                cancellationToken
            )
            : new();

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
                () => commands.PurgeAsync(resource, confirmation: null, cancellationToken),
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
            Purged = [.. total.Purged.Concat(next.Purged).Take(DeletionCommands.MaxListed)],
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
