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

namespace OrleansMl.Gateway.Operations;

/// <summary>The one place where an exception becomes a status and a body.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Body">The body.</param>
/// <param name="RetryAfterSeconds">For the header of that name; null: not worth a retry.</param>
/// <param name="BearerError">The error's code of RFC 6750; null: none.</param>
internal sealed record ErrorResult(
    int Status,
    ApiError Body,
    int? RetryAfterSeconds = null,
    string? BearerError = null
)
{
    // How System.Text.Json marks what it throws for such a text: its serializer makes a JsonException of it, its readers don't.
    private const string BrokenText = "System.Text.Json.Rethrowable";

    private const string BrokenTextError =
        "The JSON body contains a string that is not valid Unicode (an unpaired surrogate or invalid UTF-8 bytes).";

    private const int FailoverSeconds = 5;
    private const int BusySeconds = 1;
    private const int MaxChallenge = 400;

    // A wait that is known ahead may be long: to the month's end. Headers hold no more anyway.
    private const double MaxSeconds = 100_000_000;

    /// <summary>Whether it is a defect of ours, which the log keeps in full.</summary>
    public bool IsInternal => Status == StatusCodes.Status500InternalServerError;

    /// <summary>The header WWW-Authenticate (RFC 6750); null: none. It says no more than the body.</summary>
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

    /// <param name="exception">What went wrong.</param>
    /// <param name="busySeconds">The wait for a retry after a full queue that did not say.</param>
    /// <param name="unavailableSeconds">The wait after anything else that is away.</param>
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
                e.Message,
                Seconds(e.RetryAfter) ?? unavailableSeconds
            ),
            BadHttpRequestException e => OfBadRequest(e),
            // The server's own reader of chunks has this for a size that no number holds.
            IOException { InnerException: OverflowException } => Make(
                400,
                ErrorCodes.InvalidRequest,
                $"The request body could not be read: {exception.Message}"
            ),
            JsonException { InnerException: InvalidOperationException { Source: BrokenText } } e =>
                Make(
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
            TimeoutException => Make(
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
            _ when IsClusterAway(exception) => Make(
                503,
                ErrorCodes.Unavailable,
                "Part of the cluster or its database is unavailable. Retry the request. If you sent a command ID, use the same one.",
                unavailableSeconds
            ),
            _ => Make(
                500,
                ErrorCodes.Internal,
                "An internal error occurred while the gateway processed the request. Search the gateway's log for the trace ID."
            ),
        };

    // Whole seconds, upwards and never none: a retry at once would only add to the load.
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
            413 => Make(413, ErrorCodes.BodyTooLarge, exception.Message),
            415 => Make(415, ErrorCodes.UnsupportedMediaType, exception.Message),
            // A parameter that could not be bound: ASP.NET Core's own message names it.
            _ when exception.InnerException is JsonException json => Of(json),
            var status => Make(status, ErrorCodes.InvalidRequest, exception.Message),
        };

    private static bool IsClusterAway(Exception exception) =>
        Chain(exception)
            .Any(e =>
                e
                    is DbException
                        or SocketException
                        or TimeoutException
                        or InconsistentStateException
                        or OrleansMessageRejectionException
                        or SiloUnavailableException
                        or EnumerationAbortedException
                        or ConnectionFailedException
                        or ClientNotAvailableException
                || (
                    e is UnavailableExceptionFallbackException fallback
                    && IsDatabaseType(fallback.ExceptionType)
                )
            );

    // What a storage provider threw on a silo whose exception type this process doesn't load comes as its name.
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
