using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Labeling.Manual;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Routes;

/// <summary>Receives and sends files of labels, within the limits for dataset imports and exports.</summary>
internal static class LabelFiles
{
    public static async Task<LabelReceipt> ImportAsync(
        string labeling,
        [FromServices] IManualLabeling manual,
        ImportSlots slots,
        Spool spool,
        HttpContext context
    )
    {
        var query = context.Request;
        var call = ManualLabelEndpoints.CallOf(labeling, context);

        using var slot = await slots.TakeAsync(context.RequestAborted);
        using var folder = spool.CreateFolder();
        var table = await TableUpload.ReceiveAsync(spool, folder, context);
        var options = new LabelImportOptions(table.File.Name, call.Annotator)
        {
            Column = QueryReading.Text(query, "column"),
            SkipsUnknownRows = QueryReading.Flag(query, "skip-unknown-rows"),
            CommandId = QueryReading.Text(query, "commandId"),
            MayImpersonate = Caller.May(
                context,
                Permission.Operate,
                ResourceKind.Labeling,
                labeling
            ),
        };

        var receipt = await manual.ImportAsync(call, table, options, context.RequestAborted);
        AuditTrail.AddDetail(context, $"{receipt.Stored} changes, revision {receipt.Revision}");
        return receipt;
    }

    /// <summary>Sends the labels. A failure after the first byte aborts the connection, so the download never looks complete.</summary>
    public static async Task ExportAsync(
        string labeling,
        [FromServices] IManualLabeling manual,
        ExportSlots slots,
        HttpContext context
    )
    {
        var isResolved = QueryReading.Flag(context.Request, "resolved");
        var call = ManualLabelEndpoints.CallOf(labeling, context);
        using var slot = await slots.TakeAsync(context.RequestAborted);

        var chunks = await manual.ExportAsync(call, isResolved, context.RequestAborted);
        var response = context.Response;
        await foreach (var chunk in chunks)
        {
            if (!response.HasStarted)
            {
                response.ContentType = $"{DatasetDownloads.CsvType}; charset=utf-8";
                response.Headers.XContentTypeOptions = "nosniff";
                response.Headers.ContentDisposition = new ContentDispositionHeaderValue(
                    "attachment"
                )
                {
                    FileName = $"{labeling}-labels.csv",
                }.ToString();
            }
            await response.Body.WriteAsync(chunk, context.RequestAborted);
        }
    }
}
