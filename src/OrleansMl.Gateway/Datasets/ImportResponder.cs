using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Writes an import's response: the manifest, preceded by progress events if the caller accepts an event stream.</summary>
internal sealed partial class ImportResponder(
    DatasetImports imports,
    EventStreams streams,
    ILogger<ImportResponder> logger
)
{
    public async Task WriteAsync(HttpContext context, ImportSpec spec)
    {
        var options = spec.Options;
        spec = spec with
        {
            Options = options with { CommandId = CommandIds.Take(options.CommandId) },
        };
        var name = spec.Dataset;
        var by = Caller.Name(context);
        if (!WantsEvents(context.Request))
        {
            var result = await imports.ImportAsync(spec, by, report: null, context.RequestAborted);
            if (spec.Sync is not null)
            {
                await JsonResults.Of(result, StatusCodes.Status200OK).ExecuteAsync(context);
                return;
            }

            var manifest = result.Manifest;
            context.Response.Headers.Location =
                $"/api/v1/datasets/{name}/versions/{manifest.Id.Version}";
            await JsonResults.Of(manifest, StatusCodes.Status201Created).ExecuteAsync(context);
            return;
        }
        using var stream = streams.Open(context);
        // Only the newest progress matters to a slow reader.
        var progress = Channel.CreateBounded<DatasetImportProgress>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest }
        );
        await stream.StartAsync(context.RequestAborted);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        var import = RunAsync(spec, by, progress.Writer, stop.Token);
        try
        {
            await stream.PumpAsync(
                progress.Reader,
                item => stream.WriteEventAsync("progress", item, stop.Token),
                stop.Token
            );
        }
        finally
        {
            // However the pump ended, nothing is waiting for the import now.
            if (!import.IsCompleted)
                await stop.CancelAsync();
            await ((Task)import).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        try
        {
            var result = await import;
            object done = spec.Sync is null ? new { result.Manifest } : result;
            await stream.WriteEventAsync("done", done, context.RequestAborted);
        }
        catch (Exception exception) when (!context.RequestAborted.IsCancellationRequested)
        {
            var errorResult = ErrorResult.Of(exception);
            AuditTrail.Fail(context, errorResult);
            if (errorResult.IsInternal)
                LogFailed(exception, name, ErrorMiddleware.TraceId(context));
            await stream.WriteEventAsync(
                "error",
                errorResult.IsInternal
                    ? errorResult.Body with
                    {
                        TraceId = ErrorMiddleware.TraceId(context),
                    }
                    : errorResult.Body,
                context.RequestAborted
            );
        }
    }

    private async Task<DatasetSyncResult> RunAsync(
        ImportSpec spec,
        string by,
        ChannelWriter<DatasetImportProgress> progress,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await imports.ImportAsync(
                spec,
                by,
                newest => progress.TryWrite(newest),
                cancellationToken
            );
        }
        finally
        {
            progress.Complete();
        }
    }

    private static bool WantsEvents(HttpRequest request) =>
        request
            .GetTypedHeaders()
            .Accept.Any(type =>
                type.MediaType.Equals("text/event-stream", StringComparison.OrdinalIgnoreCase)
            );

    [LoggerMessage(LogLevel.Error, "The import of dataset {Name} failed (trace ID {TraceId}).")]
    private partial void LogFailed(Exception exception, string name, string traceId);
}
