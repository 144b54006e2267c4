using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Console.Datasets;

/// <summary>
/// The import page, and the routes that its script calls. The browser keeps the files and sends them for each preview and for the
/// import, so the cluster holds nothing between requests and an abandoned import needs no cleanup.
/// </summary>
internal static class ImportPages
{
    public static void Map(RouteGroupBuilder pages, RouteGroupBuilder dataset)
    {
        pages
            .MapGet("/import", context =>
                Page.WriteAsync<ImportView>(context, hasEmbeddedImages: true)
            )
            .Needs(OperationAccess.ImportDataset)
            .FiltersByProject();

        var import = dataset.MapGroup("/import").Needs(OperationAccess.ImportDataset);
        import.MapGet("", ShowAsync);
        import.MapPost("", ImportAsync).Audited("dataset.import", "dataset", "name");
        import
            .MapPost("/preview", PreviewAsync)
            .Audited("dataset.import.preview", "dataset", "name");
    }

    // The script also requests this page before an upload: browsers do not show an error that arrives while they are still sending.
    private static async Task ShowAsync(string name, ProjectStorage storage, HttpContext context)
    {
        await storage.RequireFreeSpaceAsync(
            QueryReading.Name(name, "dataset"),
            context.RequestAborted
        );
        await Page.WriteAsync<ImportView>(
            context,
            new() { [nameof(ImportView.Name)] = name },
            hasEmbeddedImages: true
        );
    }

    private static async Task ImportAsync(
        string name,
        IArtifactStore store,
        Spool spool,
        ImportSlots slots,
        ProjectStorage storage,
        ImportResponder responder,
        HttpContext context
    )
    {
        await ConsoleForm.RequireHeaderTokenAsync(context);
        await DatasetEndpoints.ImportAsync(name, context, store, spool, slots, storage, responder);
    }

    private static async Task PreviewAsync(string name, HttpContext context)
    {
        await ConsoleForm.RequireHeaderTokenAsync(context);
        var (import, preview) = await DatasetEndpoints.PreviewImportAsync(name, context);

        await Page.WriteAsync<ImportPreviewView>(
            context,
            new()
            {
                [nameof(ImportPreviewView.Import)] = import,
                [nameof(ImportPreviewView.Preview)] = preview,
            }
        );
    }
}
