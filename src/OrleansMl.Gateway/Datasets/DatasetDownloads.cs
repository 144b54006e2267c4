using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Streams a dataset version as a file, for the API and the console.</summary>
internal static class DatasetDownloads
{
    public const string ParquetType = "application/vnd.apache.parquet";
    public const string CsvType = "text/csv";

    /// <summary>Sends the version as the query asks. A failure after the first byte aborts the connection, so the download never looks complete.</summary>
    public static async Task SendAsync(string name, string version, HttpContext context)
    {
        var options = ReadOptions(context.Request);
        var dataset = await DatasetEndpoints.FindAsync(name, version, context);
        var services = context.RequestServices;
        using var slot = await services
            .GetRequiredService<ExportSlots>()
            .TakeAsync(context.RequestAborted);

        var chunks = services
            .GetRequiredService<IDatasetExporter>()
            .ExportAsync(dataset, options, context.RequestAborted);
        await foreach (var chunk in chunks)
        {
            if (chunk.IsEmpty)
                continue;
            if (!context.Response.HasStarted)
                SetHeaders(context.Response, dataset, options);
            await context.Response.Body.WriteAsync(chunk, context.RequestAborted);
        }
    }

    /// <summary>Sends one of the version's image files as it was imported.</summary>
    public static async Task SendImageAsync(
        string name,
        string version,
        string sha256,
        HttpContext context
    )
    {
        var dataset = await DatasetEndpoints.FindAsync(name, version, context);
        using var images = await DatasetImages.OpenAsync(
            context.RequestServices.GetRequiredService<ILocalArtifacts>(),
            dataset,
            [sha256],
            context.RequestAborted
        );
        if (images.Packs.Count == 0)
            throw new NotFoundException(
                $"Dataset {dataset.Id} has no image with the SHA-256 '{sha256}'."
            );

        context.Response.ContentType = "application/octet-stream";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        await context.Response.Body.WriteAsync(images.Read(sha256), context.RequestAborted);
    }

    private static DatasetExportOptions ReadOptions(HttpRequest request) =>
        new()
        {
            Format = QueryReading.Text(request, "format")?.ToLowerInvariant() switch
            {
                null or "parquet" => DatasetExportFormat.Parquet,
                "csv" => DatasetExportFormat.Csv,
                var other => throw RequestException.Invalid(
                    $"format: expected parquet or csv, got '{other}'."
                ),
            },
            Split = QueryReading.Text(request, "split"),
            SplitColumn = QueryReading.Text(request, "split-column"),
        };

    private static void SetHeaders(
        HttpResponse response,
        DatasetManifest dataset,
        DatasetExportOptions options
    )
    {
        var isCsv = options.Format is DatasetExportFormat.Csv;
        var split = DatasetSplits.TryParse(options.Split, out var number)
            ? $"-{DatasetSplits.Names[number]}"
            : "";

        response.ContentType = isCsv ? $"{CsvType}; charset=utf-8" : ParquetType;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers.ContentDisposition = new ContentDispositionHeaderValue("attachment")
        {
            FileName =
                $"{dataset.Id.Name}-v{dataset.Id.Version}{split}.{(isCsv ? "csv" : "parquet")}",
        }.ToString();
    }
}
