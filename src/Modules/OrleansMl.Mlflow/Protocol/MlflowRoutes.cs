using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Mlflow.Protocol;

/// <summary>Maps routes of MLflow's REST API. MLflow specifies them, so the OpenAPI document leaves them out.</summary>
internal static class MlflowRoutes
{
    /// <summary>Maps a JSON route whose handler checks the project through <see cref="TrackingScope"/>. It is not audited unless the caller adds that.</summary>
    /// <param name="routes">The application.</param>
    /// <param name="route">The method and the path below <c>/api/2.0/mlflow/</c>, such as <c>POST runs/create</c>, or an absolute path.</param>
    /// <param name="permission">The permission that callers need.</param>
    /// <param name="summary">The route's line in the reference.</param>
    /// <param name="handler">Returns an object for <see cref="MlflowJson"/>, an <see cref="IResult"/>, or null for an empty response.</param>
    public static IEndpointConventionBuilder MapMlflow(
        this IEndpointRouteBuilder routes,
        string route,
        Permission permission,
        string summary,
        Func<MlflowCall, Task<object?>> handler
    )
    {
        var parts = route.Split(' ');
        var path = parts[1].StartsWith('/') ? parts[1] : $"/api/2.0/mlflow/{parts[1]}";
        return routes
            .MapMethods(path, [parts[0]], new RequestDelegate(HandleAsync))
            .AsMlflow(permission, summary);

        async Task HandleAsync(HttpContext context)
        {
            var response = await handler(
                new MlflowCall(context, await MlflowFields.ReadAsync(context))
            );
            await (
                response is IResult result
                    ? result.ExecuteAsync(context)
                    : MlflowJson.WriteAsync(context, response)
            );
        }
    }

    /// <summary>Gives any route MLflow's errors and credentials, and the access rule of <see cref="MapMlflow"/>.</summary>
    public static TBuilder AsMlflow<TBuilder>(
        this TBuilder builder,
        Permission permission,
        string summary
    )
        where TBuilder : IEndpointConventionBuilder =>
        builder
            .WithMetadata(MlflowDialect.Metadata)
            .WithSummary(summary)
            .ExcludeFromDescription()
            .Needs(permission, ModelScope.All)
            .ChecksProject()
            .NotAudited();
}
