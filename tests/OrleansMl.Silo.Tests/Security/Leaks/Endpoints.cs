using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Contracts.Trust;
using OrleansMl.Silo.Tests.Security.Projects;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>Lists a running silo's endpoints.</summary>
internal static class Endpoints
{
    private static readonly string[] Removals =
    [
        "delete",
        "purge",
        "rename",
        "retention",
        "privacy",
    ];

    /// <summary>Returns the reads first, and last what would take a resource away from the other requests.</summary>
    public static async Task<List<Endpoint>> ListAsync(ProjectSilo silo, Sender root, Victim victim)
    {
        var openApi = await root.SucceedAsync("GET /openapi/v1.json");
        var routes = silo
            .Silo.Services.AllRoutes()
            .SelectMany(route =>
                (route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET"])
                    .Where(verb => verb is not ("HEAD" or "OPTIONS"))
                    .Select(verb => RouteRequests.Of(route, verb, openApi, victim))
            );

        // AccessMatrixTests shows that the other methods are closed even to an administrator.
        var methods = silo
            .Silo.Services.GetRequiredService<IOptions<GrainTypeOptions>>()
            .Value.Interfaces.SelectMany(type => type.GetMethods())
            .Where(method =>
                GrainRequests.AttributeOf<ClientAccessAttribute>(method)
                    is { Any: not Permission.None }
            )
            .Select(GrainRequests.Of);
        return
        [
            .. routes
                .Concat(methods)
                .OrderBy(endpoint =>
                    Removals.Any(word =>
                        endpoint.Name.Contains(word, StringComparison.OrdinalIgnoreCase)
                    )
                )
                .ThenBy(endpoint => !endpoint.IsRead)
                .ThenBy(endpoint => endpoint.Name, StringComparer.Ordinal),
        ];
    }

    // A report of outcomes is a change, although it needs only the permission to predict.
    public static bool IsRead(string name, Permission any) =>
        (any & (Permission.Read | Permission.Predict)) != Permission.None
        && !name.Contains("feedback", StringComparison.OrdinalIgnoreCase);
}
