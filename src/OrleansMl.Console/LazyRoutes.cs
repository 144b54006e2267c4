using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using RouteHandlerServices = Microsoft.AspNetCore.Http.Generated.RouteHandlerServices;

namespace OrleansMl.Console;

/// <summary>Takes the place of the framework's methods in this project, so that a page's handler is compiled on its first request.</summary>
internal static class LazyRoutes
{
    public static RouteHandlerBuilder MapGet(
        this IEndpointRouteBuilder routes,
        [StringSyntax("Route")] string pattern,
        Delegate handler
    ) => Map(routes, HttpMethods.Get, pattern, handler);

    public static RouteHandlerBuilder MapPost(
        this IEndpointRouteBuilder routes,
        [StringSyntax("Route")] string pattern,
        Delegate handler
    ) => Map(routes, HttpMethods.Post, pattern, handler);

    // A request delegate needs no compilation. These two overloads keep it from being converted to a plain Delegate.
    public static IEndpointConventionBuilder MapGet(
        this IEndpointRouteBuilder routes,
        [StringSyntax("Route")] string pattern,
        RequestDelegate handler
    ) => EndpointRouteBuilderExtensions.MapGet(routes, pattern, handler);

    public static IEndpointConventionBuilder MapPost(
        this IEndpointRouteBuilder routes,
        [StringSyntax("Route")] string pattern,
        RequestDelegate handler
    ) => EndpointRouteBuilderExtensions.MapPost(routes, pattern, handler);

    private static RouteHandlerBuilder Map(
        IEndpointRouteBuilder routes,
        string method,
        string pattern,
        Delegate handler
    ) =>
        RouteHandlerServices.Map(
            routes,
            pattern,
            handler,
            [method],
            RequestDelegateFactory.InferMetadata,
            RequestDelegateFactory.Create,
            handler.Method
        );
}
