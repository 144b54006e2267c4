using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Finds the resources that are beyond their retention policies. It leaves out those that the catalog shows to be in use; only a plan finds all uses.</summary>
internal sealed class RetentionPlanner(
    DeletionPlanner planner,
    IProjects projects,
    TimeProvider time
)
{
    /// <summary>The kinds that expire. Models come before datasets, since deleting a model version can free its training data.</summary>
    public static IReadOnlyList<string> Kinds { get; } =
    [
        DeletionKinds.Model,
        DeletionKinds.Run,
        DeletionKinds.Job,
        DeletionKinds.FederatedJob,
        DeletionKinds.Dataset,
        DeletionKinds.Task,
    ];

    /// <summary>Lists the expired resources of a kind with the policies that apply to them, oldest first.</summary>
    /// <param name="proposed">A policy that replaces the stored one, or removes it.</param>
    public async Task<List<(ResourceRef Resource, RetentionSetting Setting)>> FindExpiredAsync(
        string kind,
        ClusterScan scan,
        RetentionSetting? proposed = null
    )
    {
        var settings = await ReadSettingsAsync(scan, proposed);

        // With an outdated list of projects, the default project's policy would apply to a new project.
        if (settings.Count == 0 || !projects.IsCurrent)
            return [];

        var pinned = (await scan.ReadAsync<RetentionSetting>(CatalogKinds.Pin))
            .Select(pin => pin.Resource)
            .ToHashSet();
        var rule = planner.RuleOf(new(kind, ""));
        var resources = (await rule.ListAsync(scan)).ToList();
        var listed = resources.FindAll(each => each.Series is not null);
        var versioned = resources
            .Where(each =>
                each.Series is null && SettingOf(each with { Scope = each.Resource }) is not null
            )
            .Select(each => each.Resource.Name)
            .ToHashSet();
        if (versioned.Count > 0)
            listed.AddRange(await rule.ListVersionsAsync(versioned, scan));

        List<(ListedResource Listed, RetentionSetting Setting)> expired =
        [
            .. from series in listed.GroupBy(each =>
                (each.Resource.ProjectIn(projects), each.Series)
            )
            let setting = SettingOf(series.First())
            where setting is not null
            from each in SelectExpired(series, setting.Policy!)
            where !pinned.Contains(each.Resource)
            select (each, setting),
        ];
        if (expired.Count == 0)
            return [];

        var inUse = (
            await rule.ListInUseAsync(expired.ConvertAll(each => each.Listed), scan)
        ).ToHashSet();
        return
        [
            .. expired
                .Where(each => !inUse.Contains(each.Listed.Resource))
                .Select(each => (each.Listed.Resource, each.Setting)),
        ];

        RetentionSetting? SettingOf(ListedResource each)
        {
            var project = new ResourceRef(DeletionKinds.Project, each.Resource.ProjectIn(projects));
            var scope = each.Scope?.ProjectIn(projects) == project.Name ? each.Scope : project;
            return pinned.Contains(scope)
                ? null
                : settings.GetValueOrDefault(scope) ?? settings.GetValueOrDefault(project);
        }
    }

    private static async Task<Dictionary<ResourceRef, RetentionSetting>> ReadSettingsAsync(
        ClusterScan scan,
        RetentionSetting? proposed
    )
    {
        var settings = (
            await scan.ReadAsync<RetentionSetting>(CatalogKinds.Retention)
        ).ToDictionary(setting => setting.Resource);
        if (proposed is { Policy: not null })
            settings[proposed.Resource] = proposed;
        else if (proposed is not null)
            settings.Remove(proposed.Resource);

        return settings;
    }

    private IEnumerable<ListedResource> SelectExpired(
        IEnumerable<ListedResource> series,
        RetentionPolicy policy
    ) =>
        series
            .OrderBy(each => each.Resource.Version())
            .ThenBy(each => each.CreatedAt)
            .SkipLast(policy.KeepLast ?? 0)
            .Where(each =>
                policy.KeepDays is not { } days
                || (time.GetUtcNow() - each.CreatedAt).TotalDays > days
            );
}
