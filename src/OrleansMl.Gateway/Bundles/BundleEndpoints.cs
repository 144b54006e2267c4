using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.ModelImport;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Bundles;

/// <summary>Exports and imports model bundles.</summary>
internal static class BundleEndpoints
{
    private const string BundleType = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var model = routes.MapGroup("/api/v1/models/{model}").InArea("Models");
        model
            .MapGet("/versions/{reference}/bundle", ExportAsync)
            .Needs(Permission.Read, ModelScope.Route)
            .OwnerOnly()
            .Audited("model.bundle.export", "model", "model")
            .WithSummary(
                "Download a version or pipeline as a bundle, with everything that another cluster needs to serve, monitor and fine-tune it"
            )
            .WithName("exportModelBundle")
            .Produces<Stream>(StatusCodes.Status200OK, BundleType);
        model
            .MapPost("/bundle", ImportAsync)
            .Needs(Permission.Operate, ModelScope.Route)
            .Audited("model.bundle.import", "model", "model")
            .WithSummary("Register a bundle as the next version of a model or pipeline")
            .WithName("importModelBundle")
            .TakesCommandId()
            .TakesQuery(
                "dataset",
                "The dataset that a forecast reads its history from, as 'name' or 'name@version'."
            )
            .Accepts<Stream>(BundleType, "*/*")
            .Produces<ModelVersionSnapshot>(StatusCodes.Status201Created);
    }

    private static async Task<IResult> ExportAsync(
        string model,
        string reference,
        ImportSlots slots,
        Spool spool,
        HttpContext context
    )
    {
        QueryReading.Name(model, "model");
        using var slot = await slots.TakeAsync(context.RequestAborted);
        var folder = spool.CreateFolder();
        context.Response.RegisterForDispose(folder);

        var (version, path, hash) = await ActivatorUtilities
            .CreateInstance<BundleExport>(context.RequestServices, folder, context)
            .RunAsync(model, reference);

        AuditTrail.AddDetail(context, $"version {version.Version}");
        context.Response.Headers.CacheControl = "no-store";
        return Results.File(
            path,
            BundleType,
            $"{model}-{version.Version}.omlbundle",
            entityTag: new EntityTagHeaderValue($"\"{hash}\"")
        );
    }

    private static async Task<IResult> ImportAsync(
        string model,
        ImportSlots slots,
        Spool spool,
        HttpContext context
    )
    {
        QueryReading.Name(model, "model");
        var commandId = CommandIds.Take(QueryReading.Text(context.Request, "commandId"));
        var history = await ModelImportQuery.FindDatasetAsync(model, context);

        using var slot = await slots.TakeAsync(context.RequestAborted);
        using var folder = spool.CreateFolder();
        var path = folder.NextFile();
        await ReceiveAsync(path, spool, context);
        var bundle = await BundleArchive.UnpackAsync(
            path,
            spool,
            folder,
            context.Options.MaxModelBytes,
            context.RequestAborted
        );
        File.Delete(path);

        var version = await ActivatorUtilities
            .CreateInstance<BundleImport>(context.RequestServices, bundle, context)
            .RunAsync(model, commandId, history);

        AuditTrail.AddDetail(
            context,
            $"version {version.Id.Version} from {version.Lineage.Source}"
        );
        context.Response.Headers.Location = $"/api/v1/models/{model}/versions/{version.Id.Version}";
        return JsonResults.Of(
            await context.WithEffectsAsync(version),
            StatusCodes.Status201Created
        );
    }

    private static async Task ReceiveAsync(string path, Spool spool, HttpContext context)
    {
        var limit = context.Options.MaxModelBytes;
        if (context.Request.ContentLength > limit)
            throw TooLarge();

        RequestBodies.LiftServerLimit(context);
        spool.RequireSpace(2 * (context.Request.ContentLength ?? 0));
        await SpooledCopy.ToFileAsync(
            context.Request.Body,
            path,
            spool,
            limit,
            TooLarge,
            context.RequestAborted
        );

        RequestException TooLarge() =>
            RequestException.TooLarge("The bundle", limit, nameof(GatewayOptions.MaxModelBytes));
    }
}
