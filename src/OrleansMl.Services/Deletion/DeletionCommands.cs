using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Deletion;

/// <summary>Carries out the commands of <see cref="IDeletions"/> and describes their outcomes. Only one change may run at a time in the cluster.</summary>
internal sealed class DeletionCommands(
    DeletionPlanner planner,
    TrashBin trash,
    TrashRows rows,
    RetentionSettings settings,
    RetentionPins pins,
    LineageStubs stubs,
    IProjects projects,
    IOptions<DeletionOptions> limits,
    TimeProvider time
)
{
    public const int MaxListed = 1_000;

    public async Task<DeletionResult> DeleteAsync(
        ResourceRef resource,
        DeleteOptions options,
        string by,
        CancellationToken cancellationToken
    )
    {
        var earlier = await rows.FindAsync(resource, cancellationToken);
        var trashed = options.DryRun
            ? earlier
            : await trash.SettleAsync(resource, cancellationToken);
        if (await planner.PlanAsync(resource, planner.BeginScan(cancellationToken)) is { } plan)
            return await DeleteAsync(plan, options, by, cancellationToken);

        if (trashed is null)
            return earlier is null
                ? throw NotFound(resource)
                : await DescribeAsync(earlier, cancellationToken);
        if (options is { Purge: true, DryRun: false })
            return await PurgeAsync(resource, options.Confirmation, cancellationToken);

        var result = options.Purge
            ? await PreviewPurgeAsync(resource, cancellationToken)
            : await DescribeAsync(trashed, cancellationToken) with
            {
                IsDryRun = options.DryRun,
                PurgeAt = trashed.Entry.PurgeAt,
            };
        return result with { Notes = [$"The {resource} is already in the trash."] };
    }

    public async Task<DeletionResult> DeleteAsync(
        DeletionPlan plan,
        DeleteOptions options,
        string by,
        CancellationToken cancellationToken
    )
    {
        var rejection = plan.FindRejection(options.Force, projects);
        if (rejection is not null && !options.DryRun)
            throw new ConflictException(rejection);

        var now = time.GetUtcNow();
        var purges = limits.Value.Purges(options.Purge);
        var earlier = purges ? await ListEarlierAsync(plan.Root, now, cancellationToken) : [];
        List<ResourceRef> all = [.. plan.Items.Keys, .. earlier.Select(row => row.Resource)];
        var dependents = plan.ListDependents(projects);
        var confirmation = Confirmations.Of(
            all.Select(each => (each, purges)),
            dependents.Where(each => each.IsBlocking).Select(each => each.Description)
        );
        if (!options.DryRun)
            Confirmations.Require(options.Confirmation, confirmation);

        var bytes = await MeasureAsync(plan, earlier, cancellationToken);
        var result = new DeletionResult
        {
            Resources = [.. all.Take(MaxListed)],
            Purged = purges ? [.. all.Take(MaxListed)] : [],
            Count = all.Count,
            Dependents = [.. dependents.Take(MaxListed)],
            Bytes = bytes,
            PurgeAt = purges ? null : now.AddDays(limits.Value.TrashDays),
            Notes = [.. plan.Description.Notes, .. plan.Notes],
        };
        if (options.DryRun)
            return result with
            {
                IsDryRun = true,
                Confirmation = confirmation,
                IsBlocked = rejection is not null,
                Notes = rejection is null ? result.Notes : [rejection, .. result.Notes],
            };

        var entry = new TrashEntry
        {
            Resource = plan.Root,
            Bytes = bytes,
            DeletedAt = now,
            DeletedBy = by,
            PurgeAt = result.PurgeAt ?? now,
        };
        var row = await trash.AddAsync(plan, entry, options.Force, cancellationToken);
        return purges
            ? result with
            {
                Notes = [.. result.Notes.Union(await trash.PurgeAsync(row, cancellationToken))],
            }
            : result;
    }

    public async Task<DeletionResult> RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    )
    {
        var rule = planner.RuleOf(resource);
        var scan = planner.BeginScan(cancellationToken);
        if (await trash.SettleAsync(resource, cancellationToken) is not { } row)
            return await rule.DescribeAsync(resource, scan) is null
                ? throw NotInTrash(resource)
                : new() { Notes = [$"The {resource} exists and is not in the trash."] };
        if (row.Entry.DeletedWith is { } parent)
            throw new ConflictException(
                $"The {resource} was deleted with the {parent}. Restore that instead."
            );
        if (await rule.IsReplacedAsync(resource, scan))
            throw new ConflictException(
                $"The {resource} cannot be restored, because a newer one has replaced it."
            );

        var result = await DescribeAsync(row, cancellationToken);
        var restored = (await rows.ListTreeAsync(row, cancellationToken)).ConvertAll(each =>
            each.Resource
        );
        List<string> problems = [];
        var pinned = await pins.ProtectAsync(
            row.Entry,
            restored,
            by,
            async () => problems = await trash.RestoreAsync(row, by, cancellationToken),
            cancellationToken
        );
        return result with
        {
            Bytes = 0,
            Notes =
            [
                .. problems,
                .. pinned.Take(MaxListed),
                .. await FindDeletedDataAsync(result.Resources, cancellationToken),
            ],
        };
    }

    public async Task<DeletionResult> PreviewPurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    )
    {
        var root = await rows.FindAsync(resource, cancellationToken) ?? throw NotInTrash(resource);
        List<TrashRow> all =
        [
            .. (await rows.ListTreeAsync(root, cancellationToken)).OrderBy(row => row.Order),
            .. await ListEarlierAsync(resource, root.Entry.DeletedAt, cancellationToken),
        ];
        var result = Describe(all);
        return result with
        {
            IsDryRun = true,
            Purged = result.Resources,
            Confirmation = Confirmations.Of(
                all.Select(row => (row.Resource, true)),
                $"{root.Entry.DeletedAt:O}"
            ),
        };
    }

    public async Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        string? confirmation,
        CancellationToken cancellationToken
    )
    {
        var result = await PreviewPurgeAsync(resource, cancellationToken);
        Confirmations.Require(confirmation, result.Confirmation);

        var found = await rows.FindAsync(resource, cancellationToken) ?? throw NotInTrash(resource);
        var row =
            found.Phase is TrashPhase.Purging
                ? found
                : await trash.SettleAsync(resource, cancellationToken)
                    ?? throw NotInTrash(resource);
        return result with
        {
            IsDryRun = false,
            Confirmation = null,
            Notes = [.. (await trash.PurgeAsync(row, cancellationToken)).Distinct()],
        };
    }

    public async Task ClearProjectAsync(
        ResourceRef project,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (await trash.SettleAsync(project, cancellationToken) is not null)
            throw new ConflictException(
                $"The {project} is in the trash. To delete it permanently, run 'oml trash purge project {project.Name}'."
            );
        if (await planner.PlanAsync(project, planner.BeginScan(cancellationToken)) is not { } plan)
            return;
        if (plan.FindRejection(force: false, projects) is { } rejection)
            throw new ConflictException(rejection);

        if (
            await trash.ListEarlierAsync(project, DateTimeOffset.MaxValue, cancellationToken)
            is [var trashed, ..]
        )
            throw new ConflictException(
                $"The {project} has the {trashed.Resource} in its trash. Purge that first, or move the project to the trash with 'oml project delete {project.Name}'."
            );

        foreach (var leftover in plan.Description.Parts)
            await DeleteAsync(leftover, new() { Purge = true }, by, cancellationToken);

        await ((ProjectRule)planner.RuleOf(project)).RemoveRecordsAsync(project, cancellationToken);
    }

    public async Task PinAsync(ResourceRef resource, string by, CancellationToken cancellationToken)
    {
        // MLflow's API deletes experiments and runs by its own rules, which know no pins.
        if (
            resource.Kind
            is DeletionKinds.Experiment
                or DeletionKinds.TrackedRun
                or DeletionKinds.Project
        )
            throw new InvalidInputException(
                $"Projects, experiments and tracked runs cannot be pinned, got {resource}."
            );
        if (
            await planner
                .RuleOf(resource)
                .DescribeAsync(resource, planner.BeginScan(cancellationToken))
            is null
        )
            throw NotFound(resource);

        await settings.PinAsync(resource, by, cancellationToken);
    }

    public async Task<List<TrashRow>> ListTrashAsync(CancellationToken cancellationToken)
    {
        var scan = planner.BeginScan(cancellationToken);
        List<TrashRow> listed = [];
        foreach (var row in await rows.ListAsync("", cancellationToken))
        {
            if (
                row.Entry.DeletedWith is not null
                || !await planner.RuleOf(row.Resource).IsReplacedAsync(row.Resource, scan)
            )
                listed.Add(row);
        }

        return listed;
    }

    private async Task<long> MeasureAsync(
        DeletionPlan plan,
        List<TrashRow> earlier,
        CancellationToken cancellationToken
    )
    {
        if (plan.Description.HidesSize)
            return 0;

        var measured = plan
            .Items.Where(item => !item.Value.Description.HidesSize)
            .Select(item => (item.Key, item.Value.Description.Tracked));
        var files = await trash.FindFilesAsync(
            measured.Concat(earlier.Select(row => (row.Resource, row.Tracked))),
            cancellationToken
        );
        return files.Values.Sum() + plan.Items.Values.Sum(item => item.Description.RowBytes);
    }

    private async Task<DeletionResult> DescribeAsync(
        TrashRow root,
        CancellationToken cancellationToken
    ) =>
        Describe([
            .. (await rows.ListTreeAsync(root, cancellationToken)).OrderBy(row => row.Order),
        ]);

    private static DeletionResult Describe(List<TrashRow> all) =>
        new()
        {
            Resources = [.. all.Take(MaxListed).Select(row => row.Resource)],
            Count = all.Count,
            Bytes = all.Sum(row => row.Entry.Bytes),
        };

    private async Task<List<TrashRow>> ListEarlierAsync(
        ResourceRef resource,
        DateTimeOffset until,
        CancellationToken cancellationToken
    )
    {
        List<TrashRow> all = [];
        foreach (var earlier in await trash.ListEarlierAsync(resource, until, cancellationToken))
            all.AddRange(await rows.ListTreeAsync(earlier, cancellationToken));

        return all;
    }

    private async Task<List<string>> FindDeletedDataAsync(
        IEnumerable<ResourceRef> restored,
        CancellationToken cancellationToken
    )
    {
        List<string> notes = [];
        foreach (var model in restored.Where(resource => resource.Kind == DeletionKinds.Model))
        {
            var data = (
                await stubs.FindAsync(model.Key(), cancellationToken)
            )?.Inputs.FirstOrDefault(input => input.StartsWith("data/", StringComparison.Ordinal));
            if (
                data is not null
                && await stubs.FindAsync(data, cancellationToken) is { DeletedAt: not null }
            )
                notes.Add(
                    $"The training data of {model.Name}, {data}, is deleted. Drift monitoring and new reports need it."
                );
        }

        return notes;
    }

    private static NotFoundException NotFound(ResourceRef resource) =>
        new($"The {resource} was not found.");

    private static NotFoundException NotInTrash(ResourceRef resource) =>
        new($"The {resource} is not in the trash. List the trash with 'oml trash list'.");
}
