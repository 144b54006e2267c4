using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Operations;

/// <summary>A request that the gateway itself refuses, with its status and code.</summary>
internal sealed class RequestException(int status, string code, string message) : Exception(message)
{
    public int Status { get; } = status;

    public string Code { get; } = code;

    /// <summary>The error's code of RFC 6750 for the header WWW-Authenticate; null: none.</summary>
    public string? BearerError { get; private init; }

    // Somebody has to free space, or garbage is collected.
    private static readonly TimeSpan UntilRoom = TimeSpan.FromSeconds(30);

    /// <summary>After how long a retry may succeed; null: not worth one.</summary>
    public TimeSpan? RetryAfter { get; private init; }

    public static RequestException Invalid(string message) =>
        new(StatusCodes.Status400BadRequest, ErrorCodes.InvalidRequest, message);

    public static RequestException Unauthorized(string message) =>
        new(StatusCodes.Status401Unauthorized, ErrorCodes.Unauthorized, message);

    /// <summary>Credentials were shown, and are not good.</summary>
    public static RequestException BadToken(string message) =>
        new(StatusCodes.Status401Unauthorized, ErrorCodes.Unauthorized, message)
        {
            BearerError = "invalid_token",
        };

    public static RequestException Forbidden(string message) =>
        new(StatusCodes.Status403Forbidden, ErrorCodes.Forbidden, message);

    /// <summary>The credentials are good and permit too little.</summary>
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
            RetryAfter = UntilRoom,
        };
}
