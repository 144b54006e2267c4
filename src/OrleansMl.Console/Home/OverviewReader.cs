using OrleansMl.Console.Home.Attention;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Models;
using OrleansMl.Console.Problems;
using OrleansMl.Console.Training;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.History;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Home;

/// <summary>Reads what the overview shows.</summary>
internal sealed class OverviewReader(
    ClusterStatusReader cluster,
    RunReader runs,
    ActivityReader activity,
    WorkloadReader workload,
    AttentionReader attention,
    ClusterProblems problems,
    HistoryReader history,
    IProjects projects
)
{
    private const int RecentRuns = 5;

    private static readonly string[] Urgency = ["bad", "warn", "busy"];

    /// <summary>Returns the overview's address with a range, relative to the console's base.</summary>
    public static string Href(HistoryRange range) =>
        range is HistoryRange.Hour
            ? "../console"
            : $"../console?range={DisplayFormat.Words(range)}";

    /// <summary>Returns a key that is equal for two viewers only if their readings are.</summary>
    public string KeyOf(Caller viewer, HistoryRange range) =>
        $"overview {range} {string.Join(',', ProjectsOf(viewer))} {viewer.Models}";

    public async Task<OverviewReading> ReadAsync(
        Caller viewer,
        HistoryRange range,
        CancellationToken cancellationToken
    )
    {
        // The status comes first because it fails quickly while the database is unavailable.
        var status = await cluster.ReadAsync(viewer.Grant, cancellationToken);
        var active = await activity.ReadAsync(viewer, cancellationToken);
        var work = await workload.ReadAsync(viewer, cancellationToken);
        var silos = await ReadSilosAsync(viewer, status, cancellationToken);

        IEnumerable<Concern> concerns =
        [
            .. status.BrokenLinks.Select(link => new Concern(
                "bad",
                "Network",
                link.Description,
                $"{Href(range)}#silos"
            )),
            .. status.Rollback is { } rollback
                ? [new Concern("bad", "Database", rollback.Description, $"{Href(range)}#silos")]
                : Array.Empty<Concern>(),
            .. silos.SelectMany(silo => SiloConcerns.Of(silo, $"{Href(range)}#silos")),
            .. active.SelectMany(ServingConcerns.Of),
            .. work
                .Items.Where(item => item.IsStuck)
                .DistinctBy(item => item.Detail)
                .Select(DescribeStuck),
            .. (await problems.ReadAsync(viewer, cancellationToken)).Select(Describe),
            .. (await attention.ReadAsync(viewer, cancellationToken)).OrderByDescending(concern =>
                concern.At
            ),
        ];
        return new OverviewReading(
            status,
            [.. concerns.OrderBy(concern => Array.IndexOf(Urgency, concern.Kind))],
            await ReadModelsAsync(viewer, active, range, cancellationToken),
            work,
            silos,
            await ReadProjectsAsync(viewer, range, cancellationToken),
            (await runs.ListAsync(viewer, RecentRuns, cancellationToken)).Items
        );
    }

    private async Task<SiloRow[]> ReadSilosAsync(
        Caller viewer,
        ClusterStatus status,
        CancellationToken cancellationToken
    )
    {
        var load = await ReadHistoryAsync(
            viewer,
            HistoryScope.Silo,
            HistoryRange.Hour,
            cancellationToken
        );
        var slots = status.Pool.Slots.ToLookup(slot => slot.Slot.Split('/')[0], SlotRow.Of);
        return
        [
            .. status.Silos.Select(silo => new SiloRow(
                silo,
                [.. slots[silo.Name]],
                load.GetValueOrDefault(silo.Name)
            )),
        ];
    }

    private async Task<ModelRow[]> ReadModelsAsync(
        Caller viewer,
        IReadOnlyList<ModelActivity> active,
        HistoryRange range,
        CancellationToken cancellationToken
    )
    {
        var traffic = await ReadHistoryAsync(viewer, HistoryScope.Model, range, cancellationToken);
        var now = active.ToDictionary(model => model.Model);
        return
        [
            .. now
                .Keys.Union(traffic.Keys)
                .Select(name => new ModelRow(
                    name,
                    now.GetValueOrDefault(name),
                    traffic.GetValueOrDefault(name)
                ))
                .OrderByDescending(model => model.Activity?.HasProblems == true)
                .ThenByDescending(model => model.Requests),
        ];
    }

    private async Task<ProjectRow[]> ReadProjectsAsync(
        Caller viewer,
        HistoryRange range,
        CancellationToken cancellationToken
    )
    {
        if (!viewer.Models.All)
            return [];

        var usage = await ReadHistoryAsync(viewer, HistoryScope.Project, range, cancellationToken);
        return
        [
            .. ProjectsOf(viewer)
                .Select(name => new ProjectRow(
                    name,
                    projects.Any ? $"projects/{name}" : null,
                    projects.QuotasOf(name),
                    usage.GetValueOrDefault(name)
                ))
                .OrderByDescending(project => project.Requests ?? 0)
                .ThenByDescending(project => project.StoredBytes),
        ];
    }

    private async Task<Dictionary<string, MetricHistory>> ReadHistoryAsync(
        Caller viewer,
        HistoryScope scope,
        HistoryRange range,
        CancellationToken cancellationToken
    ) =>
        (await history.ListAsync(viewer, scope, range, cancellationToken)).ToDictionary(each =>
            each.Name
        );

    private IEnumerable<string> ProjectsOf(Caller viewer) =>
        projects.Names.Where(project => viewer.Grant.Has(Permission.Read, project));

    private static Concern Describe(ClusterProblem problem)
    {
        var label = problem.Href.Split('/', '?')[0] switch
        {
            "topics" => "Consumer",
            "projects" => "Quota",
            _ => "Schedule",
        };
        return new Concern(problem.Kind, label, problem.Text, problem.Href);
    }

    private static Concern DescribeStuck(ActiveWork work) =>
        new("warn", "Waiting", $"“{work.Title}” cannot start.", work.Href)
        {
            Detail = work.Detail,
            At = work.Since,
        };
}
