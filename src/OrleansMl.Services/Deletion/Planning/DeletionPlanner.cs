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
        if (await RuleOf(resource).DescribeAsync(resource, scan) is not { } description)
            return null;

        var whole = resource.Whole();
        var pins = (await scan.ReadAsync<RetentionSetting>(CatalogKinds.Pin)).Where(pin =>
            pin.Resource == resource || pin.Resource == whole
        );
        return description with
        {
            Dependents =
            [
                .. description.Dependents,
                .. pins.Select(pin => new Dependent($"the pin on {pin.Resource}")),
            ],
        };
    }
}
