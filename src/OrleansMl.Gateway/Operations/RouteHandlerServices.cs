using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

// The request delegate generator writes into this namespace, so its code finds this class before the framework's class of the same name.
namespace Microsoft.AspNetCore.Http.Generated;

/// <summary>
/// Maps a route whose request delegate is created on its first request. Creating one reflects over every JSON type that the route
/// reads or writes. For all routes together, that took a fifth of a silo's start.
/// </summary>
internal static class RouteHandlerServices
{
    public static RouteHandlerBuilder Map(
        IEndpointRouteBuilder routes,
        string pattern,
        Delegate handler,
        IEnumerable<string>? httpMethods,
        Func<
            MethodInfo,
            RequestDelegateFactoryOptions?,
            RequestDelegateMetadataResult
        > populateMetadata,
        Func<
            Delegate,
            RequestDelegateFactoryOptions,
            RequestDelegateMetadataResult?,
            RequestDelegateResult
        > createRequestDelegate,
        MethodInfo methodInfo
    ) =>
        Routing.RouteHandlerServices.Map(
            routes,
            pattern,
            handler,
            httpMethods,
            populateMetadata,
            (target, options, metadata) =>
            {
                var created = new Lazy<RequestDelegate>(() =>
                    createRequestDelegate(target, options, metadata).RequestDelegate
                );
                return new RequestDelegateResult(
                    context => created.Value(context),
                    metadata?.EndpointMetadata ?? []
                );
            },
            methodInfo
        );
}
