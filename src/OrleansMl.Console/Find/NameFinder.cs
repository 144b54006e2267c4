using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Experiments;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Find;

/// <summary>Finds by name what a request's viewer may open. A kind is searched only if the viewer may open its list.</summary>
internal sealed class NameFinder(HttpContext context, NameQuery query)
{
    private const int MaxCatalogRows = 500;
    private const int MaxTrackedRuns = 50;

    // The copies of the cluster's own runs are left out, because the catalog has the originals.
    private static readonly IReadOnlyList<SearchClause> LoggedRunNames =
        SearchGrammar.Runs.ParseFilter(
            $"run_name ILIKE '' and tags.`{MirroredRun.KindTag}` IS NULL"
        );

    private readonly Caller _viewer = Caller.Of(context);
    private readonly SiteMap _site = context.RequestServices.GetRequiredService<SiteMap>();
    private readonly WorkKinds _kinds = context.RequestServices.GetRequiredService<WorkKinds>();

    /// <summary>Whether a kind had more candidates than were read.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>Returns the matches, the closest first.</summary>
    public async Task<IReadOnlyList<NameMatch>> FindAsync()
    {
        if (query.Words.Count == 0)
            return [];

        List<NameMatch> candidates =
        [
            .. _site
                .VisibleTo(_viewer)
                .Select(place => new NameMatch("page", place.Title, place.Href)),
        ];
        foreach (var source in CatalogSource.All.Where(source => MayOpen(source.RequiredPage)))
            candidates.AddRange(await ReadCatalogAsync(source));
        if (MayOpen("topics"))
            candidates.AddRange(await ReadTopicsAsync());
        if (MayOpen("projects"))
            candidates.AddRange(ReadProjects());
        if (MayOpen("experiments"))
            candidates.AddRange(await ReadTrackingAsync());

        return
        [
            .. candidates
                .Where(match => query.Matches($"{match.Name} {match.Detail}"))
                .OrderBy(match => Math.Min(query.Rank(match.Name), query.Rank(match.Detail) + 1)),
        ];
    }

    private bool MayOpen(string list) => _site.MayOpen(_viewer, list);

    private T Service<T>()
        where T : notnull => context.RequestServices.GetRequiredService<T>();

    private async Task<IEnumerable<NameMatch>> ReadCatalogAsync(CatalogSource source)
    {
        // Keys are ASCII, so other text can only be in a summary.
        if (query.PlainParts.Count == 0 && !source.IsNamedInSummary)
            return [];

        var rows = await Service<ICatalog>()
            .ListAsync(
                new CatalogQuery(source.CatalogKind, [], Limit: MaxCatalogRows)
                {
                    Names = await DataAccess.VisibleAsync(context, source.Resource),
                    Words = query.PlainParts,
                    SearchesSummary = source.IsNamedInSummary,
                },
                context.RequestAborted
            );
        IsTruncated |= rows.Count == MaxCatalogRows;
        return rows.OrderByDescending(row => row.CreatedAt)
            .Select(row => source.Describe(row, _viewer, _kinds))
            .Where(row => row.Model is null || _viewer.Models.Permit(row.Model))
            .Select(row => row.Match);
    }

    private async Task<IEnumerable<NameMatch>> ReadTopicsAsync()
    {
        var visible = Caller.Visible(context, ResourceKind.Topic);
        var topics = await Service<IEventLog>().ListTopicsAsync(context.RequestAborted);
        return topics
            .Where(topic => visible?.Includes(topic.Name) != false)
            .Select(topic => new NameMatch(
                "topic",
                topic.Name,
                $"topics/{Uri.EscapeDataString(topic.Name)}"
            ));
    }

    private IEnumerable<NameMatch> ReadProjects() =>
        Service<IProjects>()
            .Names.Where(project => _viewer.Grant.Has(Permission.Read, project))
            .Select(project => new NameMatch("project", project, $"projects/{project}"));

    private async Task<IEnumerable<NameMatch>> ReadTrackingAsync()
    {
        var scope = new TrackingScope(context);
        var experiments = (await scope.ListExperimentsAsync())
            .Where(experiment => !experiment.IsDeleted)
            .ToDictionary(experiment => experiment.Id);
        var runs = await ReadLoggedRunsAsync(
            scope.Store,
            new RunQuery([.. experiments.Keys]) { Limit = MaxTrackedRuns }
        );

        return experiments
            .Values.Select(experiment => new NameMatch(
                "experiment",
                experiment.Name,
                RunDisplay.ExperimentHref(experiment.Name)
            )
            {
                CreatedAt = DateTimeOffset.FromUnixTimeMilliseconds(experiment.CreationTime),
            })
            .Concat(
                runs.Select(run => new NameMatch("run", run.Name, RunDisplay.TrackedHref(run.Id))
                {
                    Detail = experiments[run.ExperimentId].Name,
                })
            );
    }

    private async Task<IEnumerable<TrackedRunInfo>> ReadLoggedRunsAsync(
        ITrackingStore store,
        RunQuery search
    )
    {
        var runs = await SearchAsync(query.Words.Select(SearchGrammar.RunNameContains));
        if (runs.Count < MaxTrackedRuns)
            return runs;

        // The name that was typed may be older than the many that contain it.
        IsTruncated = true;
        return runs.UnionBy(
            await SearchAsync([LoggedRunNames[0] with { Text = query.Text }]),
            run => run.Id
        );

        async Task<List<TrackedRunInfo>> SearchAsync(IEnumerable<SearchClause> names)
        {
            SearchClause[] filter = [.. names, LoggedRunNames[1]];
            var page = await store.SearchRunsAsync(
                search with
                {
                    Filter = filter,
                },
                context.RequestAborted
            );
            return [.. page.Items.Select(run => run.Info)];
        }
    }
}
