using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Import, list, show, preview and delete datasets.</summary>
internal static class DatasetEndpoints
{
    private const int DefaultPreviewRows = 20;
    private const int MaxPreviewRows = 100;
    private const string Latest = "latest";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var datasets = routes
            .MapGroup("/api/v1/datasets")
            .InArea("Datasets")
            .Needs(Permission.Read)
            .On(ResourceKind.Dataset, "name");
        datasets
            .MapPost("/{name}/import", ImportAsync)
            .Needs(OperationAccess.ImportDataset)
            .Audited("dataset.import", "dataset", "name")
            .WithSummary("Import uploaded files as the dataset's next version")
            .TakesTableKeys()
            .Accepts<IFormFile>("multipart/form-data")
            .Produces<DatasetManifest>(StatusCodes.Status201Created);
        datasets
            .MapPost("/{name}/import/check", CheckImportAsync)
            .Needs(OperationAccess.ImportDataset)
            .Audited("dataset.import.preview", "dataset", "name")
            .WithSummary(
                "Read uploaded files and show how their import would affect the dataset's dependents, without storing them"
            )
            .TakesTableKeys()
            .Accepts<IFormFile>("multipart/form-data");
        datasets
            .MapPost("/{name}/import-path", ImportPathAsync)
            .Needs(OperationAccess.ImportDataset)
            .Audited("dataset.import-path", "dataset", "name")
            .WithSummary("Import files from the server's file system, where allowed")
            .WithName("importDatasetPath")
            .Accepts<ImportPathRequest>("application/json")
            .Produces<DatasetManifest>(StatusCodes.Status201Created);
        datasets
            .MapGet("/", ListAsync)
            .FiltersByProject()
            .WithSummary("List datasets, newest first")
            .TakesPage();
        datasets.MapGet("/{name}", GetAsync).WithSummary("Show a dataset");
        datasets
            .MapGet("/{name}/versions/{version}", DescribeAsync)
            .WithSummary("Show a dataset version");
        datasets
            .MapGet("/{name}/versions/{version}/rows", PreviewAsync)
            .WithSummary("Preview rows of a dataset version")
            .WithName("previewDataset")
            .TakesQuery("offset", "Number of rows to skip; default 0.", JsonSchemaType.Integer)
            .TakesQuery(
                "limit",
                "Maximum number of rows, 1 to 100; default 20.",
                JsonSchemaType.Integer
            );
        datasets
            .MapGet("/{name}/versions/{version}/images/{sha256}", DatasetDownloads.SendImageAsync)
            .WithSummary("Download an image file by the SHA-256 that its row holds")
            .WithName("getDatasetImage")
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream");
        datasets
            .MapGet("/{name}/versions/{version}/export", DatasetDownloads.SendAsync)
            .WithSummary("Download a dataset version or one of its splits as Parquet or CSV")
            .WithName("exportDataset")
            .TakesQuery("format", "parquet (default) or csv.", JsonSchemaType.String)
            .TakesQuery(
                "split",
                "The split to download: train, validation or test. Default: all rows.",
                JsonSchemaType.String
            )
            .TakesQuery(
                "split-column",
                "The name of an extra column that shows each row's split.",
                JsonSchemaType.String
            )
            .Produces<Stream>(
                StatusCodes.Status200OK,
                DatasetDownloads.ParquetType,
                DatasetDownloads.CsvType
            );
        datasets
            .MapDelete("/{name}", DeleteAsync)
            .Needs(Permission.Operate)
            .Audited("dataset.delete", "dataset", "name")
            .WithSummary("Delete an unused dataset");
        datasets
            .MapDelete("/{name}/versions/{version}", DeleteVersionAsync)
            .Needs(Permission.Operate)
            .Audited("dataset.version.delete", "dataset", "name")
            .WithSummary("Delete an unused dataset version");
        ExpectationEndpoints.Map(datasets);
        PrivacyEndpoints.Map(datasets);
        SourceEndpoints.Map(routes, datasets);
    }

    internal static async Task ImportAsync(
        string name,
        HttpContext context,
        IArtifactStore store,
        Spool spool,
        ImportSlots slots,
        ProjectStorage storage,
        ImportResponder responder
    )
    {
        QueryReading.Name(name, "dataset");
        // Checked before the upload, which may be large. The commit checks the exact size.
        await storage.RequireFreeSpaceAsync(name, context.RequestAborted);

        using var slot = await slots.TakeAsync(context.RequestAborted);
        await responder.WriteAsync(
            context,
            await MultipartUpload.ReadAsync(name, context, store, spool, context.Options)
        );
    }

    /// <summary>Reads the request's files as an import would, and stores nothing.</summary>
    internal static async Task<(ImportSpec Import, ImportPreview Preview)> PreviewImportAsync(
        string name,
        HttpContext context
    )
    {
        var services = context.RequestServices;
        var spool = services.GetRequiredService<Spool>();
        await services
            .GetRequiredService<ProjectStorage>()
            .RequireFreeSpaceAsync(QueryReading.Name(name, "dataset"), context.RequestAborted);
        using var slot = await services
            .GetRequiredService<ImportSlots>()
            .TakeAsync(context.RequestAborted);
        using var folder = spool.CreateFolder();
        var import = await MultipartUpload.ReadAsync(name, context, folder, spool, context.Options);
        return (
            import,
            await services
                .GetRequiredService<ImportDryRun>()
                .RunAsync(import, context.RequestAborted)
        );
    }

    private static async Task<ChangePreview> CheckImportAsync(string name, HttpContext context)
    {
        var (_, preview) = await PreviewImportAsync(name, context);
        var anomalies = (preview.Verdict?.Anomalies ?? []).Select(anomaly =>
            $"{(anomaly.Blocks ? "blocked" : "warning")}: {anomaly.Text}"
        );
        return new() { Effects = preview.Effects, Notes = [.. preview.Reading.Union(anomalies)] };
    }

    private static async Task ImportPathAsync(
        string name,
        HttpContext context,
        ImportSlots slots,
        IProjects projects,
        ImportResponder responder
    )
    {
        QueryReading.Name(name, "dataset");
        var request = await RequestBodies.ReadJsonAsync<ImportPathRequest>(context);
        var files = ImportRoots.Resolve(request.Paths, context.Options, projects, name);
        using var slot = await slots.TakeAsync(context.RequestAborted);
        await responder.WriteAsync(
            context,
            new ImportSpec
            {
                Dataset = name,
                Files = files,
                Options = ImportKeys.With(
                    request.Options ?? new DatasetImportOptions(),
                    context.Request.Query
                ),
            }
        );
    }

    private static async Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        await CatalogPages.ReadAsync(
            catalog,
            CatalogKinds.Dataset,
            await DataAccess.VisibleAsync(context, ResourceKind.Dataset),
            context
        );

    private static async Task<DatasetSnapshot> GetAsync(string name, HttpContext context)
    {
        QueryReading.Name(name, "dataset");
        var dataset = await context.Grain<IDatasetGrain>(name).GetAsync(context.RequestAborted);
        return HideHolders(dataset ?? throw Missing(name), context);
    }

    /// <summary>Hides the dataset's holders in projects that the caller may not read.</summary>
    internal static DatasetSnapshot HideHolders(DatasetSnapshot dataset, HttpContext context) =>
        context
            .RequestServices.GetRequiredService<IProjects>()
            .HideHolders(dataset, Caller.Of(context).Grant);

    private static async Task<DatasetPreview> PreviewAsync(
        string name,
        string version,
        IDatasetPreview preview,
        HttpContext context
    )
    {
        var offset = QueryReading.Integer(context.Request, "offset", 0, 0, int.MaxValue);
        var rows = QueryReading.Integer(
            context.Request,
            "limit",
            DefaultPreviewRows,
            1,
            MaxPreviewRows
        );
        var manifest = await FindAsync(name, version, context);
        return await preview.ReadAsync(manifest, offset, rows, context.RequestAborted);
    }

    private static async Task<NoContent> DeleteAsync(string name, HttpContext context)
    {
        QueryReading.Name(name, "dataset");
        var grain = context.Grain<IDatasetGrain>(name);
        if (await grain.GetAsync(context.RequestAborted) is null)
            throw Missing(name);
        await DeletionEndpoints.DeleteIfExistsAsync(context, new(DeletionKinds.Dataset, name));
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> DeleteVersionAsync(
        string name,
        string version,
        HttpContext context
    )
    {
        // A retried "delete latest" would also delete the previous version.
        if (version == Latest)
            throw RequestException.Invalid("Specify the version to delete by its number.");
        var manifest = await DescribeAsync(name, version, context);
        await DeletionEndpoints.DeleteIfExistsAsync(
            context,
            new(DeletionKinds.Dataset, $"{manifest.Id}")
        );
        return TypedResults.NoContent();
    }

    /// <summary>A version by its number, or the newest.</summary>
    internal static Task<DatasetManifest> FindAsync(
        string name,
        string version,
        HttpContext context
    ) =>
        ReadAsync(name, version, number =>
            context.Grain<IDatasetGrain>(name).GetVersionAsync(number, context.RequestAborted)
        );

    /// <summary>Like <see cref="FindAsync"/>, but returns the public view of a private dataset.</summary>
    private static Task<DatasetManifest> DescribeAsync(
        string name,
        string version,
        HttpContext context
    ) =>
        ReadAsync(name, version, number =>
            context.Grain<IDatasetGrain>(name).DescribeVersionAsync(number, context.RequestAborted)
        );

    private static async Task<DatasetManifest> ReadAsync(
        string name,
        string version,
        Func<int?, Task<DatasetManifest?>> read
    )
    {
        QueryReading.Name(name, "dataset");
        int? number = null;
        if (version != Latest)
            number =
                int.TryParse(version, CultureInfo.InvariantCulture, out var parsed) && parsed >= 1
                    ? parsed
                    : throw RequestException.Invalid(
                        $"'{version}' is not a valid version of dataset '{name}': expected a positive integer or '{Latest}'."
                    );
        return await read(number)
            ?? throw new NotFoundException(
                number is null
                    ? $"Dataset '{name}' has no versions."
                    : $"Dataset version {name}@{number} was not found."
            );
    }

    private static NotFoundException Missing(string name) =>
        new($"Dataset '{name}' was not found.");
}
