using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Console.Experiments;
using OrleansMl.Console.Features;
using OrleansMl.Console.Federated;
using OrleansMl.Console.Flows;
using OrleansMl.Console.Home;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Lineage;
using OrleansMl.Console.Models;
using OrleansMl.Console.Notebooks;
using OrleansMl.Console.Operations;
using OrleansMl.Console.Projects;
using OrleansMl.Console.Reports;
using OrleansMl.Console.Search;
using OrleansMl.Console.Security;
using OrleansMl.Console.Training;
using OrleansMl.Console.Work;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console;

public static class ConsoleEndpoints
{
    public const string Root = "/console";

    /// <summary>Maps the console's pages. They declare permissions like API routes do; the gateway's middleware enforces them and must already be registered.</summary>
    public static void MapConsolePages(this IEndpointRouteBuilder routes)
    {
        ArgumentNullException.ThrowIfNull(routes);
        routes.ServiceProvider.GetRequiredService<DeferredRoutes>().Add(IsForConsole, MapPages);
    }

    private static bool IsForConsole(HttpRequest request) =>
        request.Path.Value is null or "" or "/"
        || request.Path.StartsWithSegments(Root, StringComparison.OrdinalIgnoreCase);

    private static void MapPages(IEndpointRouteBuilder routes)
    {
        // MLflow's client prints links to the server's root. A browser keeps their fragment when it is redirected.
        routes
            .MapGet("/", (HttpContext context) => Page.SeeOther(context, Root))
            .ExcludeFromDescription()
            .IsOpen();

        var pages = routes
            .MapGroup(Root)
            .WithMetadata(new ConsoleSessionReader(), new ConsoleErrorPage())
            .ExcludeFromDescription()
            .Needs(Permission.Read);
        pages.MapGet("/", context => Page.WriteAsync<Overview>(context)).FiltersByProject();
        SignInEndpoints.Map(pages);
        ProviderSignIn.Map(pages);
        Datasets.DatasetPages.Map(pages);
        FeaturePages.Map(pages);
        Labeling.LabelingPages.Map(pages);
        RunPages.Map(pages);
        NewRuns.TrainPages.Map(pages);
        ExperimentPages.Map(pages);
        ModelPages.Map(pages);
        ReportPages.Map(pages);
        MisclassifiedPages.Map(pages);
        FederatedPages.Map(pages);
        WorkPages.Map(pages);
        NotebookPages.Map(pages);
        FlowPages.Map(pages);
        SearchPages.Map(pages);
        LineagePages.Map(pages);
        ProjectPages.Map(pages);
        pages
            .MapGet("/find", context => Page.WriteAsync<Find.FindView>(context))
            .FiltersByProject();
        Topics.TopicPages.Map(pages);
        Schedules.SchedulePages.Map(pages);
        Pipelines.PipelinePages.Map(pages);
        Keys.KeyPages.Map(pages);
        Deletion.TrashPages.Map(pages);
        Maintenance.StoragePages.Map(pages);
        Erasure.ErasurePages.Map(pages);
        Audit.AuditPages.Map(pages);
        ConsoleAssets.Map(pages);
        // The live components' connection is authenticated like any request, and each component rechecks its viewer.
        pages.MapBlazorHub("/_blazor").FiltersByProject().Add(RejectWhenStopping);
        pages
            .MapGet("/{**path}", Task (HttpContext context) =>
                throw new Contracts.NotFoundException(
                    $"Page {context.Request.Path} was not found in the console."
                )
            )
            .FiltersByProject();
    }

    // A page reconnects as soon as a stopping silo closes its connection. Accepting it would make the page look live without updates and delay
    // shutdown until its timeout.
    private static void RejectWhenStopping(EndpointBuilder endpoint)
    {
        var take = endpoint.RequestDelegate
            ?? throw new InvalidOperationException(
                $"Internal error: the console's endpoint {endpoint.DisplayName} has no request handler."
            );
        endpoint.RequestDelegate = context =>
            context
                .RequestServices.GetRequiredService<IHostApplicationLifetime>()
                .ApplicationStopping.IsCancellationRequested
                ? throw new Contracts.UnavailableException("The silo is stopping.")
                : take(context);
    }
}
