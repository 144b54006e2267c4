using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Datasets;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Receives a request's body as a table that is read without being imported as a dataset.</summary>
internal static class TableUpload
{
    /// <summary>Spools the body, up to the size limit of uploads. The query gives the file's name and the options for reading it.</summary>
    public static async Task<TableRequest> ReceiveAsync(
        Spool spool,
        SpoolFolder folder,
        HttpContext context
    )
    {
        var limit = context.Options.MaxUploadBytes;
        var name = QueryReading.Text(context.Request, "name") ?? "the file";
        if (context.Request.ContentLength > limit)
            throw TooLarge();
        spool.RequireSpace(context.Request.ContentLength ?? 0);
        RequestBodies.LiftServerLimit(context);

        var path = folder.NextFile();
        await SpooledCopy.ToFileAsync(
            context.Request.Body,
            path,
            spool,
            limit,
            TooLarge,
            context.RequestAborted
        );
        return new TableRequest
        {
            File = new DatasetSourceFile(name, path),
            Format = QueryReading.Text(context.Request, "format"),
            Options = TableKeys.Read(context.Request.Query),
        };

        Exception TooLarge() =>
            RequestException.TooLarge(name, limit, nameof(GatewayOptions.MaxUploadBytes));
    }
}
