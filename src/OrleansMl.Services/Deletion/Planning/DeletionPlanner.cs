using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Combines the rules of all kinds into plans. It changes nothing.</summary>
internal sealed class DeletionPlanner(
    IEnumerable<DeletionRule> rules,
    ICatalog catalog,
    WorkKinds kinds,
    IProjects projects
)
{
    private readonly Dictionary<string, DeletionRule> _rules = rules.ToDictionary(rule =>
        rule.Kind
    );

    public DeletionRule RuleOf(ResourceRef resource) => _rules[resource.Kind];

    public ClusterScan BeginScan(CancellationToken cancellationToken) =>
        new(catalog, kinds, cancellationToken);

    /// <summary>Returns the plan; null if the resource does not exist.</summary>
    public async Task<DeletionPlan?> PlanAsync(ResourceRef resource, ClusterScan scan)
    {
        if (await DescribeAsync(resource, scan) is not { } description)
            return null;

        var plan = new DeletionPlan(resource);
        await AddAsync(plan, resource, description, parent: null, scan);

        foreach (var (owner, item) in plan.Items.ToList())
        {
            foreach (var belonging in item.Description.Belongings)
                await AddUnlessSharedAsync(plan, belonging, owner, scan);
        }

        // Attachments come last, when it is known which of their dependents are deleted too. The list grows meanwhile.
        for (var index = 0; index < plan.Items.Count; index++)
        {
            var (owner, item) = plan.Items.GetAt(index);
            foreach (var attachment in item.Description.Attachments)
            {
                if (
                    !plan.Items.ContainsKey(attachment)
                    && attachment.ProjectIn(projects) == resource.ProjectIn(projects)
                    && await DescribeAsync(attachment, scan) is { } found
                    && !found.Dependents.Any(plan.Survives)
                )
                    await AddAsync(plan, attachment, found, owner, scan);
            }
        }

        return plan;
    }

    private async Task AddUnlessSharedAsync(
        DeletionPlan plan,
        ResourceRef resource,
        ResourceRef owner,
        ClusterScan scan
    )
    {
        if (
            plan.Items.ContainsKey(resource)
            || await DescribeAsync(resource, scan) is not { } description
        )
            return;

        var first = plan.Items.Count;
        await AddAsync(plan, resource, description, owner, scan);

        // Running work ends by itself, so it is a reason to wait or to force, and not to leave the resource behind.
        var isShared = plan
            .Items.Values.Skip(first)
            .SelectMany(item => item.Description.Dependents)
            .Any(each =>
                each.IsBlocking
                && plan.Survives(each)
                && each.Resource?.Kind
                    is not (DeletionKinds.Run or DeletionKinds.Task or DeletionKinds.Job)
            );
        if (!isShared)
            return;

        while (plan.Items.Count > first)
            plan.Items.RemoveAt(plan.Items.Count - 1);
        plan.Notes.Add($"The {resource} is kept, because it is pinned or something else uses it.");
    }

    private async Task AddAsync(
        DeletionPlan plan,
        ResourceRef resource,
        ResourceDescription description,
        ResourceRef? parent,
        ClusterScan scan
    )
    {
        plan.Items.Add(resource, (description, parent));
        foreach (var part in description.Parts)
        {
            if (!plan.Items.ContainsKey(part) && await DescribeAsync(part, scan) is { } found)
                await AddAsync(plan, part, found, resource, scan);
        }
    }

    private async Task<ResourceDescription?> DescribeAsync(ResourceRef resource, ClusterScan scan)
    {
        if (
            scan.Planned.ContainsKey(resource)
            || await RuleOf(resource).DescribeAsync(resource, scan) is not { } description
        )
            return null;

        var whole = resource.Whole();
        var pins = (await scan.ReadAsync<RetentionSetting>(CatalogKinds.Pin)).Where(pin =>
            pin.Resource == resource || pin.Resource == whole
        );
        return description with
        {
            Dependents =
            [
                .. description.Dependents.Where(Remains),
                .. pins.Select(pin => new Dependent($"the pin on {pin.Resource}")),
            ],
        };

        // What is in the trash still needs its models and data for a restore.
        bool Remains(Dependent dependent) =>
            dependent.Resource is null
            || !scan.Planned.TryGetValue(dependent.Resource, out var isPurged)
            || (
                !isPurged
                && dependent.Resource.Kind is DeletionKinds.Model
                && resource.Kind is DeletionKinds.Model or DeletionKinds.Dataset
            );
    }
}
