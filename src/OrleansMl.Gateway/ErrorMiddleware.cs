using System.Diagnostics;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving.Grpc;

namespace OrleansMl.Gateway;

/// <summary>Converts endpoint exceptions and the framework's empty error responses (404, 405, 415) to one error format.</summary>
internal sealed partial class ErrorMiddleware(
    RequestDelegate next,
    GatewayLoad load,
    ClusterLinks links,
    AnonymousCallers anonymousCallers,
    IEnumerable<IErrorExplainer> explainers,
    IOptions<GatewayOptions> options,
    TimeProvider time,
    ILogger<ErrorMiddleware> logger
)
{
    private const int MaxText = 8192;

    // Errors are read in terminals, where \u0027 is unreadable. The content type keeps browsers from rendering them as HTML.
    private static readonly JsonSerializerOptions Readable = new(ContractsJson.Options)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };
    private static readonly string[] KeptHeaders = ["RateLimit-Policy", "RateLimit"];

    public async Task InvokeAsync(HttpContext context)
    {
        // Negative if the request was not admitted.
        var held = -1L;
        try
        {
            if (links.Status.CutOff is { } reason && !IsDiagnostic(context.Request.Path))
                throw new UnavailableException($"{reason} Retry the request on another silo.");

            OutageDeadline.Begin(links, time);
            held = load.Enter(context.Request);
            await next(context);
        }
        catch (Exception exception) when (IsCallerGone(context, exception))
        {
            // The caller disconnected. Abort, or the server would try to drain the body and log that as our failure.
            LogAborted(context.Request.Method, context.Request.Path);
            context.Abort();
            return;
        }
        catch (Exception exception)
        {
            // The rest of the body is discarded and holds no memory.
            if (held >= 0)
                load.Exit(held);
            held = -1;
            var explained = exception;
            foreach (var explainer in explainers)
                explained = await explainer.ExplainAsync(context, explained);
            await WriteErrorAsync(
                context,
                anonymousCallers.CountAuthenticationFailure(context, explained)
            );
            return;
        }
        finally
        {
            if (held >= 0)
                load.Exit(held);
        }
        // Among file responses, only a rejected range has a content type but no body.
        if (
            context.Response
            is { HasStarted: false, StatusCode: >= 400, ContentType: null }
                or { HasStarted: false, StatusCode: StatusCodes.Status416RangeNotSatisfiable }
        )
            await WriteAsync(context, DescribeEmpty(context));
    }

    private async Task WriteErrorAsync(HttpContext context, Exception exception)
    {
        var errorResult = ErrorResult.Of(
            exception,
            options.Value.RetryAfterBusySeconds,
            options.Value.RetryAfterUnavailableSeconds
        );
        if (errorResult.IsInternal)
        {
            var trace = TraceId(context);
            LogInternal(exception, context.Request.Method, context.Request.Path, trace);
            errorResult = errorResult with { Body = errorResult.Body with { TraceId = trace } };
        }
        else
        {
            LogRejected(
                exception,
                context.Request.Method,
                context.Request.Path,
                errorResult.Status,
                errorResult.Body.Code
            );
        }
        if (context.Response.HasStarted)
        {
            // The client must not mistake a partial response for a complete one.
            context.Abort();
            return;
        }
        var headers = context.Response.Headers;
        var kept = KeptHeaders.Select(name => (name, value: headers[name])).ToArray();
        context.Response.Clear();
        foreach (var (name, value) in kept)
        {
            if (value.Count > 0)
                headers[name] = value;
        }
        await WriteAsync(context, errorResult);
    }

    // A silo that is cut off must still say so, and must not fail a liveness probe.
    private static bool IsDiagnostic(PathString path) =>
        path.StartsWithSegments("/health", StringComparison.OrdinalIgnoreCase)
        || path.Value
            is "/metrics"
                or "/v2/health/live"
                or "/inference.GRPCInferenceService/ServerLive";

    // A connection reset can reach the body reader before the request is marked as aborted.
    private static bool IsCallerGone(HttpContext context, Exception exception) =>
        exception is ConnectionResetException or ConnectionAbortedException
        || (
            exception is OperationCanceledException or IOException
            && context.RequestAborted.IsCancellationRequested
        );

    // Messages quote the input, which may be as long as the body.
    private static ApiError Shorten(ApiError error) =>
        error.Error.Length <= MaxText
            ? error
            : error with
            {
                Error = $"{error.Error.AsSpan(0, MaxText)}…",
            };

    internal static string TraceId(HttpContext context) =>
        Activity.Current?.TraceId.ToString() ?? context.TraceIdentifier;

    private ErrorResult DescribeEmpty(HttpContext context)
    {
        var request = context.Request;
        var status = context.Response.StatusCode;
        var (code, message) = status switch
        {
            404 => (
                ErrorCodes.RouteNotFound,
                $"No route matches {request.Method} {request.Path}. See {request.PathBase}/docs for the list of routes."
            ),
            405 => (
                ErrorCodes.MethodNotAllowed,
                $"Method {request.Method} is not allowed for {request.Path}. Allowed methods: {context.Response.Headers.Allow}."
            ),
            413 => (
                ErrorCodes.BodyTooLarge,
                "The request body exceeds the size limit of this route."
            ),
            415 => (
                ErrorCodes.UnsupportedMediaType,
                $"The content type '{request.ContentType}' is not supported by this route."
            ),
            416 => (
                ErrorCodes.RangeNotSatisfiable,
                $"The range '{request.Headers.Range}' is outside the file."
            ),
            >= 500 => (
                ErrorCodes.Internal,
                "An internal error occurred while the gateway processed the request."
            ),
            _ => (ErrorCodes.InvalidRequest, $"The request was rejected with status {status}."),
        };
        return new ErrorResult(
            status,
            new ApiError { Error = message, Code = code },
            status is 429 or 503 ? options.Value.RetryAfterUnavailableSeconds : null
        );
    }

    private async Task WriteAsync(HttpContext context, ErrorResult errorResult)
    {
        var response = context.Response;
        if (GrpcErrors.IsCall(context.Request))
        {
            GrpcErrors.WriteError(context, errorResult);
            return;
        }
        response.StatusCode = errorResult.Status;
        if (context.GetEndpoint()?.Metadata.GetMetadata<IErrorPage>() is { } page)
        {
            await page.WriteAsync(context, errorResult);
            await UnreadBodyDrain.DrainAsync(context, time);
            return;
        }
        if (errorResult.RetryAfterSeconds is { } seconds)
            response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        if (errorResult.Challenge is { } challenge)
            response.Headers.WWWAuthenticate = challenge;
        response.ContentType = "application/json; charset=utf-8";
        response.Headers.XContentTypeOptions = "nosniff";
        var error = Shorten(errorResult.Body);
        var body = JsonSerializer.SerializeToUtf8Bytes(
            MlflowDialect.IsCall(context)
                    ? MlflowDialect.BodyOf(context.Request, errorResult.Status, error)
                : OpenAiDialect.IsCall(context.Request.Path)
                    ? OpenAiDialect.BodyOf(errorResult.Status, error)
                : error,
            Readable
        );
        response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(context.Request.Method))
            await response.Body.WriteAsync(body, context.RequestAborted);
        await UnreadBodyDrain.DrainAsync(context, time);
    }

    [LoggerMessage(LogLevel.Debug, "{Method} {Path}: the caller disconnected.")]
    private partial void LogAborted(string method, PathString path);

    [LoggerMessage(LogLevel.Error, "{Method} {Path} failed (trace ID {TraceId}).")]
    private partial void LogInternal(
        Exception exception,
        string method,
        PathString path,
        string traceId
    );

    [LoggerMessage(LogLevel.Debug, "{Method} {Path} returned {Status} {Code}.")]
    private partial void LogRejected(
        Exception exception,
        string method,
        PathString path,
        int status,
        string code
    );
}
