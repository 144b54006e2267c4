using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Operations;

/// <summary>A request rejected by the gateway itself, with its status and error code.</summary>
internal sealed class RequestException(int status, string code, string message) : Exception(message)
{
    public int Status { get; } = status;

    public string Code { get; } = code;

    /// <summary>The RFC 6750 error code for the WWW-Authenticate header, if any.</summary>
    public string? BearerError { get; private init; }

    // Allows time for an operator or garbage collection to free space.
    private static readonly TimeSpan DiskFullRetryAfter = TimeSpan.FromSeconds(30);

    /// <summary>The delay after which a retry may succeed; null if not retryable.</summary>
    public TimeSpan? RetryAfter { get; private init; }

    public static RequestException Invalid(string message) =>
        new(StatusCodes.Status400BadRequest, ErrorCodes.InvalidRequest, message);

    public static RequestException Unauthorized(string message) =>
        new(StatusCodes.Status401Unauthorized, ErrorCodes.Unauthorized, message);

    /// <summary>Creates the error for invalid credentials.</summary>
    public static RequestException BadToken(string message) =>
        new(StatusCodes.Status401Unauthorized, ErrorCodes.Unauthorized, message)
        {
            BearerError = "invalid_token",
        };

    public static RequestException Forbidden(string message) =>
        new(StatusCodes.Status403Forbidden, ErrorCodes.Forbidden, message);

    /// <summary>Creates the error for valid credentials with insufficient permissions.</summary>
    public static RequestException InsufficientScope(string message) =>
        new(StatusCodes.Status403Forbidden, ErrorCodes.Forbidden, message)
        {
            BearerError = "insufficient_scope",
        };

    public static RequestException Limited(string code, string message, TimeSpan retryAfter) =>
        new(StatusCodes.Status429TooManyRequests, code, message) { RetryAfter = retryAfter };

    public static RequestException NotComparable(string message) =>
        new(StatusCodes.Status409Conflict, ErrorCodes.NotComparable, message);

    public static RequestException TooLarge(string what, long limit, string option) =>
        new(
            StatusCodes.Status413PayloadTooLarge,
            ErrorCodes.BodyTooLarge,
            $"{what} is larger than {limit} bytes, the limit set by {GatewayOptions.Section}:{option}."
        );

    public static RequestException UnsupportedMediaType(string? got, string expected) =>
        new(
            StatusCodes.Status415UnsupportedMediaType,
            ErrorCodes.UnsupportedMediaType,
            $"The content type '{got}' is not supported: expected {expected}."
        );

    public static RequestException Unsupported(string message) =>
        new(StatusCodes.Status501NotImplemented, ErrorCodes.Unsupported, message);

    public static RequestException StorageFull(string message) =>
        new(StatusCodes.Status507InsufficientStorage, ErrorCodes.StorageFull, message)
        {
            RetryAfter = DiskFullRetryAfter,
        };
}
