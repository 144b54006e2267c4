using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Plans everything that applying the retention policies deletes, including what only the earlier deletions set free.</summary>
internal sealed class ExpiryPlanner(
    DeletionPlanner planner,
    RetentionPlanner retention,
    IProjects projects,
    IOptions<DeletionOptions> options
)
{
    /// <summary>Returns the deletions in the order in which they must be made.</summary>
    /// <param name="includes">Selects the resources to consider.</param>
    /// <param name="proposed">See <see cref="RetentionPlanner.FindExpiredAsync"/>.</param>
    /// <param name="unusedSince">Leaves out what was in use after this time.</param>
    /// <param name="kept">Lets the resources that earlier calls found to be in use take turns.</param>
    public async Task<List<Expiry>> PlanAsync(
        Func<ResourceRef, bool> includes,
        CancellationToken cancellationToken,
        RetentionSetting? proposed = null,
        DateTimeOffset? unusedSince = null,
        KeptResources? kept = null
    )
    {
        var scan = planner.BeginScan(cancellationToken);
        List<Expiry> planned = [];
        foreach (var kind in RetentionPlanner.Kinds)
        {
            var expired = await retention.FindExpiredAsync(kind, scan, proposed);
            var deferred = kept?.SelectDeferred(
                kind,
                expired.Select(each => each.Resource).ToHashSet()
            );
            var waiting = expired.FindAll(each =>
                includes(each.Resource) && deferred?.Contains(each.Resource) is not true
            );

            // A purge can free an older resource of the same kind, such as the original of a quantized model.
            int before;
            do
            {
                before = planned.Count;
                waiting = await PlanSomeAsync(waiting);
            } while (planned.Skip(before).Any(each => each.IsPurged));

            waiting.ForEach(each => kept?.Add(each.Resource));
        }

        return planned;

        // Returns the resources that are in use.
        async Task<List<(ResourceRef Resource, RetentionSetting Setting)>> PlanSomeAsync(
            List<(ResourceRef Resource, RetentionSetting Setting)> candidates
        )
        {
            List<(ResourceRef, RetentionSetting)> inUse = [];
            foreach (
                var (resource, setting) in candidates.Where(each =>
                    !scan.Planned.ContainsKey(each.Resource)
                )
            )
            {
                if (await PlanIfUnusedAsync(resource, scan) is not { } plan)
                    inUse.Add((resource, setting));
                else if (!(plan.Description.UsedUntil > unusedSince))
                {
                    var expiry = new Expiry(
                        plan,
                        setting,
                        options.Value.Purges(setting.Policy!.Purge)
                    );
                    planned.Add(expiry);
                    foreach (var item in plan.Items.Keys)
                        scan.Planned[item] = expiry.IsPurged;
                }
            }

            return inUse;
        }
    }

    /// <summary>Returns null if the resource is in use or does not exist.</summary>
    public async Task<DeletionPlan?> PlanIfUnusedAsync(ResourceRef resource, ClusterScan scan) =>
        await planner.PlanAsync(resource, scan) is { IsRetained: false } plan
        && plan.FindRejection(force: false, projects) is null
            ? plan
            : null;
}
