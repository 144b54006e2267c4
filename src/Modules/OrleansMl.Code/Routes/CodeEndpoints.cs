using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Code.Running;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Code;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Code.Routes;

/// <summary>Uploads code and reads its output. Scripts and notebooks are submitted like any other task.</summary>
internal static class CodeEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapPost("/api/v1/code", UploadAsync)
            .InArea("Work")
            .Needs(OperationAccess.RunCode)
            // An upload belongs to no project; the task that names it does, and is audited.
            .FiltersByProject()
            .NotAudited()
            .WithSummary(
                "Upload the code of a script or notebook: a ZIP file, or one file with ?name="
            )
            .WithName("uploadCode")
            .TakesQuery(
                "name",
                "The file's name, if the body is a single file instead of a ZIP file."
            )
            .Accepts<Stream>("application/octet-stream", "*/*")
            .Produces<CodeUpload>(StatusCodes.Status201Created);
        routes
            .MapGet("/api/v1/work/{name}/logs", ReadLogsAsync)
            .InArea("Work")
            .Needs(OperationAccess.ReadTasks)
            .On(ResourceKind.Task, "name")
            .WithSummary("Read the output of a script or notebook; ?wait=true waits for new output")
            .WithName("readWorkLogs")
            .TakesQuery(
                "attempt",
                "To continue reading the log, pass the 'attempt' value from the previous response; default 1.",
                JsonSchemaType.Integer
            )
            .TakesQuery(
                "offset",
                "To continue reading the log, pass the 'offset' value from the previous response; default 0.",
                JsonSchemaType.Integer
            )
            .TakesQuery(
                "wait",
                "Whether to wait up to about 15 s for new output; default false.",
                JsonSchemaType.Boolean
            );
    }

    private static async Task<IResult> UploadAsync(IArtifactStore store, HttpContext context)
    {
        if (Loopback.IsFromOtherOrigin(context))
            throw RequestException.Forbidden(
                "Cross-origin code uploads are denied because no API keys are configured."
            );

        var name = QueryReading.Text(context.Request, "name");
        var maxBytes = context.Options.MaxCodeBytes;
        using var archive = new MemoryStream();
        (int Files, long Bytes) size;
        using (
            var body = await RequestBodies.ReadAsync(
                context,
                maxBytes,
                nameof(GatewayOptions.MaxCodeBytes),
                BodyContent.Opaque
            )
        )
            size = Pack(name, body.Span, maxBytes, archive);

        ArtifactWriteScope.Suppress();
        archive.Position = 0;
        var stored = await store.PutAsync(archive, context.RequestAborted);
        return JsonResults.Of(
            new CodeUpload
            {
                Code = CodeArchive.IdOf(stored.Id),
                Files = size.Files,
                Bytes = size.Bytes,
            },
            StatusCodes.Status201Created
        );
    }

    private static (int Files, long Bytes) Pack(
        string? name,
        ReadOnlySpan<byte> body,
        int maxBytes,
        Stream archive
    )
    {
        if (name is not null)
        {
            CodeArchive.WriteFile(name, body, archive);
            return (1, body.Length);
        }

        using var zip = new MemoryStream(body.ToArray());
        return CodeArchive.WriteZip(zip, maxBytes, archive);
    }

    private static Task<TaskLogPage> ReadLogsAsync(
        string name,
        TaskLogs logs,
        HttpContext context
    ) =>
        logs.ReadAsync(
            QueryReading.Name(name, "work"),
            QueryReading.Integer(context.Request, "attempt", 1, 1, int.MaxValue),
            QueryReading.Integer(context.Request, "offset", 0, 0, int.MaxValue),
            QueryReading.Flag(context.Request, "wait"),
            context.RequestAborted
        );
}
