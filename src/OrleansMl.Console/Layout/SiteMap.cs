using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Layout;

/// <summary>The navigation. The access rule of each entry's route decides who sees the entry, so no link leads to a 403.</summary>
internal sealed class SiteMap(EndpointDataSource routes, AccessPolicy policy, IProjects projects)
{
    private const string Data = "Data";
    private const string Training = "Training";
    private const string Serving = "Serving";
    private const string Automation = "Automation";
    private const string Administration = "Administration";

    private static readonly Place[] Places =
    [
        new("", "", "Overview", "M2 2h5v7H2zM9 2h5v3H9zM9 7h5v7H9zM2 11h5v3H2z"),
        new(Data, "datasets", "Datasets", "M2 3h12v10H2zM2 6.5h12M2 9.8h12M6.5 3v10"),
        new(Data, "features", "Features", "M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3"),
        new(Data, "labelings", "Labeling", "M2 2h6l6 6-6 6-6-6zM5.3 5.3h.1"),
        new(Data, "topics", "Topics", "M2 4h7M2 8h12M2 12h7M11.5 5.5L14 8l-2.5 2.5"),
        new(Training, "experiments", "Experiments", "M5.5 2h5M6.5 2v4L2.5 14h11l-4-8V2M4.5 10h7"),
        new(Training, "runs", "Runs", "M2 2v12h12M5 3.5c1 6 4 7 9 7.5"),
        new(
            Training,
            "federated",
            "Federated",
            "M6 2h4v4H6zM2 10h4v4H2zM10 10h4v4h-4zM7 6l-3 4M9 6l3 4"
        ),
        new(Serving, "models", "Models", "M8 1.5l6 3v7l-6 3-6-3v-7zM2 4.5l6 3 6-3M8 7.5v7"),
        new(Serving, "learners", "Learners", "M1.5 9h3L6.5 3l3 10 2-4h3"),
        new(Serving, "pipelines", "Pipelines", "M1.5 5.5h4v5h-4zM10.5 5.5h4v5h-4zM5.5 8h5"),
        new(Automation, "work", "Tasks", "M2 4.5L3.5 6 6 3M2 11.5L3.5 13 6 10M9 4.5h5M9 11.5h5"),
        new(Automation, "flows", "Flows", "M2 2h5v4H2zM9 10h5v4H9zM4.5 6v6H9"),
        new(Automation, "schedules", "Schedules", "M8 2a6 6 0 100 12A6 6 0 008 2zM8 4.5V8l2.5 1.5"),
        new(Administration, "projects", "Projects", "M2 3h4.5L8 5h6v8H2z"),
        new(
            Administration,
            "keys",
            "Keys",
            "M5 8a3 3 0 100 6 3 3 0 000-6zM7.2 8.8L13.5 2.5M11.5 4.5l2 2"
        ),
        new(Administration, "storage", "Storage", "M2 3h12v4H2zM2 9h12v4H2zM4.5 5h.1M4.5 11h.1"),
        new(Administration, "trash", "Trash", "M2.5 4h11M6 4V2h4v2M4 4l.5 10h7L12 4"),
        new(
            Administration,
            "erasures",
            "Erasures",
            "M9 2.5L14 7.5 8 13.5H5L2 10zM5.5 6.5l5 4.5M8 13.5h6"
        ),
        new(Administration, "audit", "Audit log", "M3 2h10v12H3zM6 5.5h4M6 8h4M6 10.5h2"),
    ];

    // Read on first use: the routes are mapped after the services are built.
    private Dictionary<string, AccessRule> Rules =>
        field ??= routes
            .Endpoints.OfType<RouteEndpoint>()
            .Where(route =>
                route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods is ["GET"]
            )
            .DistinctBy(PathOf)
            .ToDictionary(PathOf, route => RouteRule.Of(route).Rule);

    /// <summary>Returns the entries that a viewer may open, in order.</summary>
    public IEnumerable<Place> VisibleTo(Caller viewer) =>
        Places.Where(place => MayOpen(viewer, place.Path));

    /// <summary>Checks whether a viewer may open a page.</summary>
    /// <param name="path">The page's route, such as <c>runs</c> or <c>models/{model}/promote</c>.</param>
    /// <param name="name">The resource that the route names, if any.</param>
    public bool MayOpen(Caller viewer, string path, string name = "")
    {
        if (path == "projects" && !projects.Any)
            return false;
        if (!Rules.TryGetValue($"{ConsoleEndpoints.Root}/{path}".TrimEnd('/'), out var rule))
            return false;

        // The policy throws while the projects are out of date, and the page that reports this has a navigation too.
        if (rule.Target == AccessTarget.Cluster && !projects.IsCurrent)
            return viewer.Grant.HasEverywhere(rule.Any);
        return policy.Denial(viewer.Grant, rule, name) is null;
    }

    /// <summary>Returns why a viewer may not open a page; null if the viewer may.</summary>
    public string? FindDenial(Caller viewer, string path, string name) =>
        policy.Denial(viewer.Grant, Rules[$"{ConsoleEndpoints.Root}/{path}"], name);

    private static string PathOf(RouteEndpoint route) =>
        route.RoutePattern.RawText?.TrimEnd('/') ?? "";
}
