using OrleansMl.Gateway.Security;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Hosting.Artifacts;

/// <summary>Serves this silo's local artifacts to other silos.</summary>
internal static class ArtifactPeerEndpoints
{
    private const string Route = "/internal/artifacts/{id}";

    /// <summary>Maps the route, which does its own authentication and requires the cluster secret.</summary>
    public static void MapArtifactPeers(this WebApplication app) =>
        app.MapMethods(Route, [HttpMethods.Get, HttpMethods.Head], HandleAsync)
            .IsOpen()
            .ExcludeFromDescription();

    private static async Task HandleAsync(
        string id,
        HttpContext context,
        IArtifactPeerResponder responder
    )
    {
        await using var response = await responder.HandleAsync(
            id,
            context.Request.Headers.Authorization,
            context.Request.Headers.Range,
            context.RequestAborted
        );
        context.Response.StatusCode = response.Status;
        foreach (var (name, value) in response.Headers)
            context.Response.Headers[name] = value;
        if (response.Body is not null && HttpMethods.IsGet(context.Request.Method))
            await response.Body.CopyToAsync(context.Response.Body, context.RequestAborted);
    }
}
