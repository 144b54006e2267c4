using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Gateway.Security;

/// <summary>The access rule of an HTTP route, gRPC method or console page.</summary>
/// <param name="Rule">The rule.</param>
/// <param name="Value">The route value that names the resource; null if there is none.</param>
internal readonly record struct RouteRule(AccessRule Rule, string? Value)
{
    /// <summary>Reads an endpoint's metadata. An endpoint that declares no permission is denied to everyone.</summary>
    public static RouteRule Of(Endpoint? endpoint)
    {
        if (endpoint?.Metadata.GetMetadata<AccessRequirement>() is not { } need)
            return default;

        var resource = endpoint.Metadata.GetMetadata<RouteResource>();
        var models = need.Scope switch
        {
            ModelScope.None => ClientScope.None,
            ModelScope.Route => ClientScope.Key,
            ModelScope.Checked => ClientScope.Checked,
            _ => ClientScope.All,
        };
        return new(
            new AccessRule(
                need.Any,
                resource?.Target ?? AccessTarget.Cluster,
                resource?.Kind ?? default,
                models,
                endpoint.Metadata.GetMetadata<OwnerOnlyRoute>() is not null
            ),
            resource?.Value
        );
    }

    /// <summary>Returns the name of the resource that a request concerns; empty if the route names none.</summary>
    public string NameIn(HttpContext context) =>
        Value is null ? "" : context.Request.RouteValues[Value] as string ?? "";
}
