using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Finds the resources that are beyond their retention policies, whether or not they are in use.</summary>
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
    public async Task<List<(ResourceRef Resource, RetentionSetting Setting)>> FindExpiredAsync(
        string kind,
        ClusterScan scan
    )
    {
        var settings = (
            await scan.ReadAsync<RetentionSetting>(CatalogKinds.Retention)
        ).ToDictionary(setting => setting.Resource);

        // With an outdated list of projects, the default project's policy would apply to a new project.
        if (settings.Count == 0 || !projects.IsCurrent)
            return [];

        var pinned = (await scan.ReadAsync<RetentionSetting>(CatalogKinds.Pin))
            .Select(pin => pin.Resource)
            .ToHashSet();
        var rule = planner.RuleOf(new(kind, ""));
        List<ListedResource> listed = [];
        foreach (var each in await rule.ListAsync(scan))
        {
            if (each.Series is not null)
                listed.Add(each);
            else if (SettingOf(each with { Scope = each.Resource }) is not null)
                listed.AddRange(await rule.ListVersionsAsync(each.Resource, scan));
        }

        return
        [
            .. from series in listed.GroupBy(each =>
                (each.Resource.ProjectIn(projects), each.Series)
            )
            let setting = SettingOf(series.First())
            where setting is not null
            from expired in SelectExpired(series, setting.Policy!)
            select (expired.Resource, setting),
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
