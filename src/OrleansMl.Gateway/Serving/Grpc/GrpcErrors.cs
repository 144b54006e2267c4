using System.Globalization;
using Google.Protobuf;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>Maps errors to gRPC: the status equivalent to the HTTP one, the same message, and the error code and retry delay as trailers.</summary>
internal sealed partial class GrpcErrors(
    TimeProvider time,
    IOptions<GatewayOptions> options,
    ILogger<GrpcErrors> logger
)
{
    /// <summary>The trailer with the code of docs/reference/http-api.md.</summary>
    public const string CodeTrailer = "error-code";

    /// <summary>The trailer with the seconds after which a retry may succeed.</summary>
    public const string RetryTrailer = "retry-after";

    /// <summary>The retry delay in milliseconds, which gRPC clients with a retry policy obey.</summary>
    public const string PushbackTrailer = "grpc-retry-pushback-ms";

    // The trailer is a 32-bit number.
    private const long MaxPushback = int.MaxValue;

    // COR_E_IO: not an operating system error.
    private const int UnspecifiedIo = unchecked((int)0x80131620);

    private const string ContentType = "application/grpc";

    // Statuses are sent as headers, whose size clients limit.
    private const int MaxDetail = 2048;

    /// <summary>Converts a call's failure to an RpcException. Internal errors are logged in full.</summary>
    public RpcException Describe(Exception error, ServerCallContext call)
    {
        var context = call.GetHttpContext();
        if (error is RpcException { StatusCode: not StatusCode.Internal } known)
            return known;
        if (call.CancellationToken.IsCancellationRequested)
            return new RpcException(
                call.Deadline <= time.GetUtcNow().UtcDateTime
                    ? new Status(
                        StatusCode.DeadlineExceeded,
                        "The call's deadline expired before the response was ready."
                    )
                    : new Status(StatusCode.Cancelled, "The caller cancelled the call.")
            );
        var errorResult = ErrorResult.Of(
            OfReading(error) ?? error,
            options.Value.RetryAfterBusySeconds,
            options.Value.RetryAfterUnavailableSeconds
        );
        if (errorResult.IsInternal)
        {
            var trace = ErrorMiddleware.TraceId(context);
            LogInternal(error, call.Method, trace);
            errorResult = errorResult with
            {
                Body = errorResult.Body with
                {
                    Error = $"{errorResult.Body.Error} Trace id: {trace}",
                    TraceId = trace,
                },
            };
        }
        AuditTrail.Fail(context, errorResult);
        var trailers = new Metadata { { CodeTrailer, errorResult.Body.Code } };
        if (errorResult.RetryAfterSeconds is { } seconds)
        {
            trailers.Add(RetryTrailer, seconds.ToString(CultureInfo.InvariantCulture));
            trailers.Add(PushbackTrailer, Pushback(seconds));
        }
        return new RpcException(
            new Status(StatusOf(errorResult), Shorten(errorResult.Body.Error)),
            trailers
        );
    }

    /// <summary>Gives an endpoint's calls our own errors for messages that cannot be read.</summary>
    public static void ReportUnreadableMessages(EndpointBuilder endpoint)
    {
        if (endpoint.RequestDelegate is { } call)
            endpoint.RequestDelegate = async context =>
            {
                await call(context);
                context
                    .RequestServices.GetRequiredService<GrpcErrors>()
                    .FixUnreadableMessageStatus(context);
            };
    }

    /// <summary>
    /// Corrects the framework's status for an unreadable message, which fails before any interceptor. The framework reports INTERNAL or
    /// UNKNOWN, or omits the limit. Called after the call ends.
    /// </summary>
    private void FixUnreadableMessageStatus(HttpContext context)
    {
        if (
            context.Response.HasStarted
            || context.Response.Headers.ContainsKey(CodeTrailer)
            || context.Features.Get<IServerCallContextFeature>()?.ServerCallContext is not { } call
            || call.Status.StatusCode
                is not (StatusCode.Internal or StatusCode.Unknown or StatusCode.ResourceExhausted)
        )
            return;
        // Our statuses always carry a code, so this is the framework's status for an oversized message.
        if (call.Status.StatusCode == StatusCode.ResourceExhausted)
        {
            WriteError(
                context,
                ErrorResult.Of(
                    RequestException.TooLarge(
                        "The message",
                        options.Value.MaxInferenceBytes,
                        nameof(GatewayOptions.MaxInferenceBytes)
                    )
                )
            );
            return;
        }
        var error =
            call.Status.StatusCode == StatusCode.Internal
                ? new RpcException(call.Status)
                : call.Status.DebugException ?? new RpcException(call.Status);
        if (OfReading(error) is { } unread)
            WriteError(context, ErrorResult.Of(unread));
        else
            LogInternal(error, call.Method, ErrorMiddleware.TraceId(context));
    }

    // Maps exceptions from reading a message; null for any other.
    private static RequestException? OfReading(Exception error) =>
        error switch
        {
            RequestException rejected => rejected,
            RpcException { StatusCode: StatusCode.Internal } framing => RequestException.Invalid(
                $"The message could not be read: {framing.Status.Detail}"
            ),
            InvalidProtocolBufferException => RequestException.Invalid(
                $"The message is not valid protobuf: {error.Message}"
            ),
            InvalidDataException => RequestException.Invalid(
                $"The message could not be read: {error.Message}"
            ),
            IOException { InnerException: null, HResult: UnspecifiedIo }
                when error.Message.StartsWith("Message too large", StringComparison.Ordinal) =>
                RequestException.TooLarge(
                    "The message",
                    int.MaxValue,
                    nameof(GatewayOptions.MaxInferenceBytes)
                ),
            _ => null,
        };

    /// <summary>Whether the request is a gRPC call, which takes its errors in trailers.</summary>
    public static bool IsCall(HttpRequest request) =>
        request.ContentType?.StartsWith(ContentType, StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>Writes the error for a call that reached no service because it was rejected or unknown.</summary>
    public static void WriteError(HttpContext context, ErrorResult errorResult)
    {
        var response = context.Response;
        response.StatusCode = StatusCodes.Status200OK;
        response.ContentType = ContentType;
        var headers = response.Headers;
        var isUnknown = errorResult.Body.Code == ErrorCodes.RouteNotFound;
        headers["grpc-status"] = (
            (int)(isUnknown ? StatusCode.Unimplemented : StatusOf(errorResult))
        ).ToString(CultureInfo.InvariantCulture);
        headers["grpc-message"] = Uri.EscapeDataString(
            Shorten(
                isUnknown
                    ? $"The method {context.Request.Path} is not implemented. Shared memory, trace settings and log settings are not available over the network; see docs/reference/open-inference-grpc.md for the supported methods."
                    : errorResult.Body.Error
            )
        );
        headers[CodeTrailer] = errorResult.Body.Code;
        if (errorResult.Challenge is { } challenge)
            headers.WWWAuthenticate = challenge;
        if (errorResult.RetryAfterSeconds is { } seconds)
        {
            headers[RetryTrailer] = seconds.ToString(CultureInfo.InvariantCulture);
            headers[PushbackTrailer] = Pushback(seconds);
        }
    }

    private static string Pushback(int seconds) =>
        Math.Min(MaxPushback, seconds * 1000L).ToString(CultureInfo.InvariantCulture);

    private static StatusCode StatusOf(ErrorResult errorResult) =>
        errorResult.Body.Code == ErrorCodes.Timeout
            ? StatusCode.DeadlineExceeded
            : StatusOf(errorResult.Status);

    /// <summary>Maps an HTTP status to a gRPC status.</summary>
    public static StatusCode StatusOf(int status) =>
        status switch
        {
            400 or 405 or 411 or 415 or 416 or 422 => StatusCode.InvalidArgument,
            401 => StatusCode.Unauthenticated,
            403 => StatusCode.PermissionDenied,
            404 => StatusCode.NotFound,
            409 => StatusCode.Aborted,
            413 or 429 or 507 => StatusCode.ResourceExhausted,
            501 => StatusCode.Unimplemented,
            503 => StatusCode.Unavailable,
            504 => StatusCode.DeadlineExceeded,
            _ => StatusCode.Internal,
        };

    private static string Shorten(string text) =>
        text.Length <= MaxDetail ? text : $"{text.AsSpan(0, MaxDetail)}…";

    [LoggerMessage(LogLevel.Error, "gRPC {Method} failed (trace ID {TraceId}).")]
    private partial void LogInternal(Exception exception, string method, string traceId);
}
