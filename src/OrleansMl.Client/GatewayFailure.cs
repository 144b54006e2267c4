using System.Net;
using System.Text.Json;
using OrleansMl.Contracts.Operations;
using static System.FormattableString;

namespace OrleansMl.Client;

/// <summary>Converts call failures to exceptions.</summary>
internal static class GatewayFailure
{
    /// <summary>Whether the same call may succeed at another endpoint, or later.</summary>
    public static bool IsTransient(HttpStatusCode status) =>
        status
            is HttpStatusCode.TooManyRequests
                or HttpStatusCode.RequestTimeout
                or HttpStatusCode.BadGateway
                or HttpStatusCode.ServiceUnavailable
                or HttpStatusCode.GatewayTimeout;

    /// <summary>Whether a connection may succeed at another endpoint or later; certificate and limit errors are permanent.</summary>
    public static bool IsTransient(HttpRequestException exception) =>
        exception.HttpRequestError
            is not (
                HttpRequestError.SecureConnectionError
                or HttpRequestError.UserAuthenticationError
                or HttpRequestError.ConfigurationLimitExceeded
            );

    /// <summary>
    /// Returns the retry delay that the server requests, or null if the server requests no delay. If <c>Retry-After</c> is a date, the
    /// delay is measured from the response's <c>Date</c> header, because the client's clock may be wrong.
    /// </summary>
    public static TimeSpan? RetryAfter(HttpResponseMessage response, TimeProvider time)
    {
        var header = response.Headers.RetryAfter;
        var delay = header?.Delta ?? header?.Date - (response.Headers.Date ?? time.GetUtcNow());
        return delay < TimeSpan.Zero ? TimeSpan.Zero : delay;
    }

    /// <summary>Reads an error response's body and creates its exception.</summary>
    public static async Task<OrleansMlException> ReadAsync(
        GatewayCall call,
        HttpResponseMessage response,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return Parse(body) is { } error
            ? new OrleansMlException(response.StatusCode, error.Code, Text(error), error.Details)
            {
                RetryAfter = RetryAfter(response, time),
                Reason = error.Reason,
                Failure = FailureOf(response.StatusCode),
            }
            : new OrleansMlException(
                response.StatusCode,
                OrleansMlErrorCodes.UnexpectedAnswer,
                Invariant(
                    $"{call} returned {(int)response.StatusCode} {response.ReasonPhrase} with an unrecognized body. Check that {response.RequestMessage?.RequestUri?.GetLeftPart(UriPartial.Authority)} is the address of an OrleansMl gateway."
                )
            )
            {
                Failure = FailureOf(response.StatusCode),
            };
    }

    /// <summary>Describes a response that may be retried: its status, and the gateway's reason if the body is already in memory.</summary>
    public static async Task<string> DescribeAsync(GatewayCall call, HttpResponseMessage response)
    {
        var status = Invariant($"{(int)response.StatusCode} {response.ReasonPhrase}");
        if (call.Streamed)
            return status;

        var body = await response.Content.ReadAsByteArrayAsync(CancellationToken.None);
        return Parse(body)?.Error is { } cause ? $"{status} ({cause.TrimEnd('.')})" : status;
    }

    /// <summary>Classifies a failed call by its status code.</summary>
    public static CallFailure FailureOf(HttpStatusCode status) =>
        status == HttpStatusCode.TooManyRequests ? CallFailure.Busy
        : IsTransient(status) ? CallFailure.Away
        : CallFailure.Refused;

    /// <summary>Classifies a failed call by its exception.</summary>
    public static CallFailure FailureOf(HttpRequestException exception) =>
        exception.HttpRequestError
            is HttpRequestError.ConnectionError
                or HttpRequestError.NameResolutionError
                or HttpRequestError.ProxyTunnelError
            ? CallFailure.NotSent
        : IsTransient(exception) ? CallFailure.Lost
        : CallFailure.Refused;

    /// <summary>Creates the exception for a gateway error in a response or event stream.</summary>
    public static OrleansMlException Of(HttpStatusCode? status, ApiError error) =>
        new(status, error.Code, Text(error), error.Details) { Reason = error.Reason };

    private static string Text(ApiError error) =>
        error.TraceId is null ? error.Error : $"{error.Error} (trace {error.TraceId})";

    /// <summary>Parses an error response's body, or returns null if the body is not a gateway error.</summary>
    public static ApiError? Parse(ReadOnlySpan<byte> body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, TransportJson.Default.ApiError);
        }
        catch (JsonException)
        {
            // Not the gateway's error format; the caller reports that with the status code.
            return null;
        }
    }
}
