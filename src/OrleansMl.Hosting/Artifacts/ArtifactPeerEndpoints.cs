using OrleansMl.Gateway.Security;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Hosting.Artifacts;

/// <summary>Serves this silo's local artifacts to other silos.</summary>
internal static class ArtifactPeerEndpoints
{
    private const string Route = "/internal/artifacts/{id}";

    /// <summary>Maps the route, which does its own authentication and requires the cluster secret.</summary>
    public static void MapArtifactPeers(this WebApplication app) =>
        app.MapMethods(Route, [HttpMethods.Get, HttpMethods.Head], AnswerAsync)
            .IsOpen()
            .ExcludeFromDescription();

    private static async Task AnswerAsync(
        string id,
        HttpContext context,
        IArtifactPeerResponder responder
    )
    {
        await using var answer = await responder.AnswerAsync(
            id,
            context.Request.Headers.Authorization,
            context.Request.Headers.Range,
            context.RequestAborted
        );
        context.Response.StatusCode = answer.Status;
        foreach (var (name, value) in answer.Headers)
            context.Response.Headers[name] = value;
        if (answer.Body is not null && HttpMethods.IsGet(context.Request.Method))
            await answer.Body.CopyToAsync(context.Response.Body, context.RequestAborted);
    }
}
