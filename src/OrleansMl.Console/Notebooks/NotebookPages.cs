using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Work;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Notebooks;

/// <summary>The page and the download of a task's executed notebook.</summary>
internal static class NotebookPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        var notebook = pages
            .MapGroup("/work/{id}/notebook")
            .Needs(OperationAccess.ReadTasks)
            .On(ResourceKind.Task, "id");
        notebook.MapGet("/", (string id, HttpContext context) =>
            Page.WriteAsync<NotebookView>(context, new() { ["Id"] = id }, hasEmbeddedImages: true)
        );
        notebook.MapGet("/download", DownloadAsync);
    }

    private static async Task<IResult> DownloadAsync(
        string id,
        WorkReader tasks,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        var work = await tasks.FindAsync(Caller.Of(context), id, context.RequestAborted);
        return await ArtifactDownload.SendAsync(
            NotebookReader.GetFile(work).Artifact,
            $"{work.Id}.ipynb",
            artifacts,
            context
        );
    }
}
