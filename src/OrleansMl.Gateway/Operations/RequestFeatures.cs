using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Accesses a request's features in code that every prediction runs. The collection's own <c>Get</c> and <c>Set</c> are generic
/// virtual methods, which the runtime looks up at each call.
/// </summary>
internal static class RequestFeatures
{
    public static T? Feature<T>(this HttpContext context)
        where T : class => (T?)context.Features[typeof(T)];

    public static void SetFeature<T>(this HttpContext context, T feature)
        where T : class => context.Features[typeof(T)] = feature;

    /// <summary>Returns the endpoint that routing selected; null if there is none.</summary>
    public static Endpoint? RoutedEndpoint(this HttpContext context) =>
        context.Feature<IEndpointFeature>()?.Endpoint;
}
