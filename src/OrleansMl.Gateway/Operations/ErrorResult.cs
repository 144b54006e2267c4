using System.Data.Common;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orleans.Runtime;
using Orleans.Runtime.Messaging;
using Orleans.Serialization;
using Orleans.Storage;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;
using Polly.Timeout;

namespace OrleansMl.Gateway.Operations;

/// <summary>The one place where an exception becomes a status and a body.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="RetryAfterSeconds">The Retry-After value; null if the error is not retryable.</param>
/// <param name="BearerError">The RFC 6750 error code, if any.</param>
internal sealed record ErrorResult(
    int Status,
    ApiError Body,
    int? RetryAfterSeconds = null,
    string? BearerError = null
)
{
    // System.Text.Json's marker on exceptions for invalid text. The serializer wraps them in JsonException; the readers do not.
    private const string BrokenText = "System.Text.Json.Rethrowable";

    // A value of the wrong type has the same marker, and differs only in its message.
    private const string WrongType = "Cannot get the value of a token type";

    private const string BrokenTextError =
        "The JSON body contains a string that is not valid Unicode (an unpaired surrogate or invalid UTF-8 bytes).";

    private const int FailoverSeconds = 5;
    private const int BusySeconds = 1;
    private const int MaxChallenge = 400;

    // Known waits can be long, up to the end of the month. Headers cannot hold more than this anyway.
    private const double MaxSeconds = 100_000_000;

    /// <summary>Whether this is an internal error, which is logged in full.</summary>
    public bool IsInternal => Status == StatusCodes.Status500InternalServerError;

    /// <summary>The WWW-Authenticate header (RFC 6750), if any. It reveals no more than the body.</summary>
    public string? Challenge
    {
        get
        {
            if (BearerError is null)
                return Status == StatusCodes.Status401Unauthorized
                    ? "Bearer realm=\"orleansml\""
                    : null;
            var text = string.Concat(
                Body.Error.Take(MaxChallenge)
                    .Select(c => c is >= ' ' and <= '~' and not ('"' or '\\') ? c : '\'')
            );
            return $"Bearer realm=\"orleansml\", error=\"{BearerError}\", error_description=\"{text}\"";
        }
    }

    /// <param name="busySeconds">The retry delay for a full queue that specifies none.</param>
    /// <param name="unavailableSeconds">The retry delay when anything else is unavailable.</param>
    public static ErrorResult Of(
        Exception exception,
        int busySeconds = BusySeconds,
        int unavailableSeconds = FailoverSeconds
    ) =>
        exception switch
        {
            RequestException e => new(
                e.Status,
                new ApiError { Error = e.Message, Code = e.Code },
                Seconds(e.RetryAfter),
                e.BearerError
            ),
            InvalidInputException { Details: { } details } => new(
                StatusCodes.Status400BadRequest,
                new ApiError
                {
                    Error = exception.Message,
                    Code = ErrorCodes.InvalidConfig,
                    Details = details,
                }
            ),
            InvalidInputException { Cause: ErrorCauses.InvalidEncoding } e => new(
                StatusCodes.Status400BadRequest,
                new ApiError
                {
                    Error = e.Message,
                    Code = ErrorCodes.InvalidInput,
                    Reason = e.Cause,
                }
            ),
            InvalidInputException => Make(400, ErrorCodes.InvalidInput, exception.Message),
            NotFoundException or ArtifactNotFoundException => Make(
                404,
                ErrorCodes.NotFound,
                exception.Message
            ),
            ConflictException or StaleAttemptException => Make(
                409,
                ErrorCodes.Conflict,
                exception.Message
            ),
            AccessRefusedException => Make(403, ErrorCodes.Forbidden, exception.Message),
            OverloadedException e => Make(
                429,
                ErrorCodes.Overloaded,
                e.Message,
                Seconds(e.RetryAfter) ?? busySeconds
            ),
            UnavailableException e => Make(
                503,
                ErrorCodes.Unavailable,
                ErrorText.WithoutStackTrace(e.Message),
                Seconds(e.RetryAfter) ?? unavailableSeconds
            ),
            BadHttpRequestException e => OfBadRequest(e),
            // The server's chunked reader throws this when a chunk size overflows.
            IOException { InnerException: OverflowException } => Make(
                400,
                ErrorCodes.InvalidRequest,
                $"The request body could not be read: {exception.Message}"
            ),
            JsonException
            {
                InnerException: InvalidOperationException { Source: BrokenText } inner
            } e when !inner.Message.StartsWith(WrongType, StringComparison.Ordinal) => Make(
                400,
                ErrorCodes.InvalidRequest,
                $"{BrokenTextError} The string is at {e.Path}."
            ),
            JsonException e => Make(
                400,
                ErrorCodes.InvalidRequest,
                e.Path is { } path
                    ? $"The JSON body is invalid at {path} (line {e.LineNumber + 1}): {e.Message}"
                    : $"The JSON body is invalid: {e.Message}"
            ),
            InvalidOperationException { Source: BrokenText } => Make(
                400,
                ErrorCodes.InvalidRequest,
                BrokenTextError
            ),
            // The callers handle a client's own cancellation, so this one comes from a timeout or a stopping silo.
            TimeoutException or OperationCanceledException or TimeoutRejectedException => Make(
                503,
                ErrorCodes.Timeout,
                "The cluster did not respond in time. Retry the request. If you sent a command ID, use the same one.",
                unavailableSeconds
            ),
            _ when DiskSpace.FindFull(exception) is { } full => Of(
                RequestException.StorageFull(
                    $"A disk in the cluster is full: {full} Retry the request after freeing up space."
                )
            ),
            _ when Chain(exception)
                    .FirstOrDefault(e => e is ArtifactStoreException or ArtifactCorruptException)
                    is { } cause => Make(
                503,
                ErrorCodes.Unavailable,
                cause.Message,
                unavailableSeconds
            ),
            _ when IsClusterOutage(exception) => Make(
                503,
                ErrorCodes.Unavailable,
                "Part of the cluster or its database is unavailable. Retry the request. If you sent a command ID, use the same one. If the error persists, see GET /health.",
                unavailableSeconds
            ),
            _ => Make(
                500,
                ErrorCodes.Internal,
                "An internal error occurred while the gateway processed the request. Search the gateway's log for the trace ID."
            ),
        };

    // Round up to at least one second, since an immediate retry only adds load.
    private static int? Seconds(TimeSpan? wait) =>
        wait is { } time ? (int)Math.Clamp(Math.Ceiling(time.TotalSeconds), 1, MaxSeconds) : null;

    private static ErrorResult Make(
        int status,
        string code,
        string message,
        int? retryAfterSeconds = null
    ) => new(status, new ApiError { Error = message, Code = code }, retryAfterSeconds);

    private static ErrorResult OfBadRequest(BadHttpRequestException exception) =>
        exception.StatusCode switch
        {
            // A slow link is no fault of the request, and device SDKs decide by the code whether to repeat it.
            408 => Make(408, ErrorCodes.Timeout, exception.Message, BusySeconds),
            413 => Make(413, ErrorCodes.BodyTooLarge, exception.Message),
            415 => Make(415, ErrorCodes.UnsupportedMediaType, exception.Message),
            // A parameter that could not be bound: ASP.NET Core's own message names it.
            _ when exception.InnerException is JsonException json => Of(json),
            var status => Make(status, ErrorCodes.InvalidRequest, exception.Message),
        };

    private static bool IsClusterOutage(Exception exception) =>
        Chain(exception)
            .Any(e =>
                e
                    is DbException
                        or SocketException
                        or TimeoutException
                        or UnavailableException
                        or InconsistentStateException
                        or OrleansMessageRejectionException
                        or SiloUnavailableException
                        or EnumerationAbortedException
                        or ConnectionFailedException
                        or ClientNotAvailableException
                || SiloFailures.IsExpiredPlacement(e)
                // Orleans has no exception type for a grain that no live silo can host.
                || (e.GetType() == typeof(OrleansException) && e.InnerException is null)
                || (
                    e is UnavailableExceptionFallbackException fallback
                    && IsDatabaseType(fallback.ExceptionType)
                )
            );

    // A storage provider's exception arrives as a type name if this process cannot load the type.
    private static bool IsDatabaseType(string? type) =>
        type is not null
        && (
            type.Contains("Npgsql", StringComparison.Ordinal)
            || type.Contains("Postgres", StringComparison.Ordinal)
            || type.Contains("Sqlite", StringComparison.Ordinal)
        );

    private static IEnumerable<Exception> Chain(Exception exception)
    {
        for (var e = exception; e is not null; e = e.InnerException)
        {
            yield return e;
            if (e is AggregateException { InnerExceptions.Count: > 1 } many)
            {
                foreach (var inner in many.InnerExceptions.Skip(1).SelectMany(Chain))
                    yield return inner;
            }
        }
    }
}
