using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Labeling.Manual;

namespace OrleansMl.Labeling.Routes;

/// <summary>Label rows manually, review labels, and import and export them. The console calls the same handlers.</summary>
internal static class ManualLabelEndpoints
{
    private const int DefaultRows = 10;
    private const string CountText = "The number of rows, 1 to 200; default 10.";

    public static void Map(IEndpointRouteBuilder routes)
    {
        // Labels name people, so sharing a labeling does not share them.
        var labeling = LabelingEndpoints.Group(routes).OwnerOnly();
        labeling
            .MapGet("/{labeling}/next", NextAsync)
            .WithSummary("List the rows that the caller should label next")
            .TakesQuery(
                "order",
                "The strategy for choosing the rows to label: active (default), uncertainty, disagreement, diversity, random, test or overlap."
            )
            .TakesQuery("count", CountText, JsonSchemaType.Integer);
        labeling
            .MapPost("/{labeling}/labels", SetAsync)
            .Needs(OperationAccess.LabelRows)
            .Audited("labeling.label", "labeling", "labeling")
            .WithSummary("Set, skip, remove or review labels as the caller")
            .TakesBody(typeof(LabelChangeRequest));
        labeling
            .MapGet("/{labeling}/review", ReviewAsync)
            .WithSummary("List rows whose labels are tied, disputed or probably wrong")
            .TakesQuery("count", CountText, JsonSchemaType.Integer)
            .TakesQuery(
                "part",
                "The search for wrong labels covers about 20,000 rows at a time. This parameter selects which part of the data to search; default 1.",
                JsonSchemaType.Integer
            );
        labeling
            .MapGet("/{labeling}/progress", GetProgressAsync)
            .WithSummary("Count the labels by class and by person");
        labeling
            .MapGet("/{labeling}/agreement", GetAgreementAsync)
            .WithSummary("Measure the agreement between annotators");
        MapFiles(labeling);
    }

    private static void MapFiles(RouteGroupBuilder labeling)
    {
        labeling
            .MapPost("/{labeling}/labels/import", LabelFiles.ImportAsync)
            .Needs(OperationAccess.LabelRows)
            .Audited("labeling.import", "labeling", "labeling")
            .WithSummary("Import labels from a CSV, Excel, JSON or Parquet file")
            .TakesQuery("name", "The file name to show in messages.")
            .TakesQuery("column", "The column that holds the labels. Default: 'label'.")
            .TakesQuery(
                "skip-unknown-rows",
                "Whether to skip labels that match no row of the dataset. Otherwise, such a label fails the import.",
                JsonSchemaType.Boolean
            )
            .TakesTableKeys()
            .TakesCommandId()
            .TakesBody(typeof(Stream), "application/octet-stream");
        labeling
            .MapGet("/{labeling}/labels/export", LabelFiles.ExportAsync)
            .WithSummary("Export the manual labels as CSV")
            .TakesQuery(
                "resolved",
                "Whether to export one final label per row instead of every annotator's label.",
                JsonSchemaType.Boolean
            )
            .Produces<Stream>(StatusCodes.Status200OK, DatasetDownloads.CsvType);
    }

    internal static LabelingCall CallOf(string labeling, HttpContext context) =>
        new(
            QueryReading.Name(labeling, "labeling"),
            Caller.Name(context),
            Caller.Of(context).Grant
        );

    internal static Task<LabelQueue> NextAsync(
        string labeling,
        [FromServices] IManualLabeling manual,
        HttpContext context
    ) =>
        manual.NextAsync(
            CallOf(labeling, context),
            ReadOrder(context.Request),
            ReadCount(context.Request),
            context.RequestAborted
        );

    internal static Task<LabelQueue> ReviewAsync(
        string labeling,
        [FromServices] IManualLabeling manual,
        HttpContext context
    ) =>
        manual.ReviewAsync(
            CallOf(labeling, context),
            ReadCount(context.Request),
            ReadPart(context.Request),
            context.RequestAborted
        );

    private static Task<LabelProgress> GetProgressAsync(
        string labeling,
        [FromServices] IManualLabeling manual,
        HttpContext context
    ) => manual.GetProgressAsync(CallOf(labeling, context), context.RequestAborted);

    private static Task<LabelAgreement> GetAgreementAsync(
        string labeling,
        [FromServices] IManualLabeling manual,
        HttpContext context
    ) => manual.GetAgreementAsync(CallOf(labeling, context), context.RequestAborted);

    internal static async Task<LabelReceipt> StoreAsync(
        string labeling,
        LabelChangeRequest request,
        IManualLabeling manual,
        HttpContext context
    )
    {
        var call = CallOf(labeling, context);
        var receipt = await manual.SetAsync(call, request, context.RequestAborted);
        AuditTrail.AddDetail(context, $"{receipt.Stored} changes, revision {receipt.Revision}");
        return receipt;
    }

    internal static LabelOrder ReadOrder(HttpRequest request)
    {
        var text = QueryReading.Text(request, "order") ?? nameof(LabelOrder.Active);
        var names = Enum.GetNames<LabelOrder>();
        return names.Contains(text, StringComparer.OrdinalIgnoreCase)
            ? Enum.Parse<LabelOrder>(text, ignoreCase: true)
            : throw RequestException.Invalid(
                $"order: expected one of {string.Join(", ", names).ToLowerInvariant()}, got '{text}'."
            );
    }

    private static async Task<LabelReceipt> SetAsync(
        string labeling,
        [FromServices] IManualLabeling manual,
        HttpContext context
    ) =>
        await StoreAsync(
            labeling,
            await RequestBodies.ReadJsonAsync<LabelChangeRequest>(context),
            manual,
            context
        );

    private static int ReadCount(HttpRequest request) =>
        QueryReading.Integer(request, "count", DefaultRows, 1, LabelQueue.MaxRows);

    internal static int ReadPart(HttpRequest request) =>
        QueryReading.Integer(request, "part", 1, 1, int.MaxValue);
}
