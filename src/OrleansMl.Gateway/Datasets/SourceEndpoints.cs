using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Lists and tests connections, and imports through them.</summary>
internal static class SourceEndpoints
{
    public static void Map(IEndpointRouteBuilder routes, RouteGroupBuilder datasets)
    {
        datasets
            .MapPost("/{name}/import-source", ImportAsync)
            .Needs(Permission.Train)
            .Audited("dataset.import-source", "dataset", "name")
            .WithSummary("Import a SQL query or a bucket's prefix through a connection")
            .WithName("importDatasetSource")
            .Accepts<SourceImportRequest>("application/json")
            .Produces<DatasetManifest>(StatusCodes.Status201Created);
        datasets
            .MapPost("/{name}/sync", SyncAsync)
            .Needs(Permission.Train)
            .Audited("dataset.sync", "dataset", "name")
            .WithSummary(
                "Append the new rows of a SQL query or the new objects of a bucket's prefix"
            )
            .WithName("syncDataset")
            .Accepts<DatasetSyncRequest>("application/json")
            .Produces<DatasetSyncResult>();

        var connections = routes
            .MapGroup("/api/v1/connections")
            .InArea("Datasets")
            .Needs(Permission.Read);
        connections
            .MapGet("/", List)
            .FiltersByProject()
            .WithSummary("List the connections of the caller's projects")
            .WithName("listConnections");
        connections
            .MapPost("/{name}/test", TestAsync)
            .Needs(Permission.Train)
            .ChecksProject()
            .Audited("connection.test", "connection", "name")
            .WithSummary("Check that this silo can connect and authenticate")
            .WithName("testConnection")
            .TakesNoBody();
    }

    public static IReadOnlyList<ConnectionSummary> List(HttpContext context) =>
        [
            .. context
                .RequestServices.GetRequiredService<IConnections>()
                .List()
                .Where(connection =>
                    Caller.Of(context).Grant.Has(Permission.Read, connection.Project)
                ),
        ];

    private static async Task<ConnectionSummary> TestAsync(string name, HttpContext context)
    {
        var services = context.RequestServices;
        Caller.RequireProject(context, services.GetRequiredService<IProjects>().OwnerOf(name));
        QueryReading.Name(name, "connection");

        var connections = services.GetRequiredService<IConnections>();
        var connection = await connections.ResolveAsync(
            name,
            name,
            forWriting: false,
            context.RequestAborted
        );
        using var slot = await services
            .GetRequiredService<ImportSlots>()
            .TakeAsync(context.RequestAborted);
        await services
            .GetServices<IConnector>()
            .Single(connector => connector.Supports(connection.Type))
            .TestAsync(connection, context.RequestAborted);
        return connections.Require(name, name);
    }

    private static async Task ImportAsync(string name, HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<SourceImportRequest>(context);
        var options = ImportKeys.With(request.Options ?? new(), context.Request.Query);
        await RespondAsync(ImportSpec.ForSource(name, request.Source, options), context);
    }

    private static async Task SyncAsync(string name, HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<DatasetSyncRequest>(context);
        var options = ImportKeys.With(request.Options ?? new(), context.Request.Query);
        await RespondAsync(ImportSpec.ForSync(name, request with { Options = options }), context);
    }

    private static async Task RespondAsync(ImportSpec import, HttpContext context)
    {
        QueryReading.Name(import.Dataset, "dataset");
        var services = context.RequestServices;
        if (import.Source is { } source)
        {
            AuditTrail.AddDetail(context, $"connection {source.Connection}");
            services.GetRequiredService<IConnections>().Require(import.Dataset, source.Connection);
        }

        await services
            .GetRequiredService<ProjectStorage>()
            .RequireFreeSpaceAsync(import.Dataset, context.RequestAborted);
        using var slot = await services
            .GetRequiredService<ImportSlots>()
            .TakeAsync(context.RequestAborted);
        await services.GetRequiredService<ImportResponder>().WriteAsync(context, import);
    }
}
