using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Routes;

/// <summary>A rejected device request, with the stable codes of docs/reference/device-protocol.md.</summary>
internal sealed class DeviceRejection(
    int status,
    string code,
    string message,
    string? reason = null,
    TimeSpan? retryAfter = null
) : Exception(message)
{
    /// <summary>The code for an update rejected because of its content; the reason gives details.</summary>
    public const string UpdateRejected = "update_rejected";

    public int Status { get; } = status;

    public string Code { get; } = code;

    public string? Reason { get; } = reason;

    public TimeSpan? RetryAfter { get; } = retryAfter;

    /// <summary>Creates a 401 rejection. The device must register again with its secret.</summary>
    public static DeviceRejection Unauthorized(string message, string reason) =>
        new(StatusCodes.Status401Unauthorized, ErrorCodes.Unauthorized, message, reason);

    public static DeviceRejection NotSelected(string message) =>
        new(StatusCodes.Status403Forbidden, UpdateRefusals.NotSelected, message);

    public static DeviceRejection Forgotten() =>
        new(
            StatusCodes.Status403Forbidden,
            UpdateRefusals.NotSelected,
            "This device was forgotten. It takes part again only if the app enrols it on purpose.",
            DeviceRejectedException.ForgottenReason
        );

    public static DeviceRejection RoundClosed(string message, TimeSpan wait) =>
        new(StatusCodes.Status409Conflict, UpdateRefusals.RoundClosed, message, retryAfter: wait);

    public static DeviceRejection PlanOutdated(string message, TimeSpan? wait = null) =>
        new(StatusCodes.Status409Conflict, UpdateRefusals.PlanOutdated, message, retryAfter: wait);

    public static DeviceRejection TooMany(string message, TimeSpan wait) =>
        new(
            StatusCodes.Status429TooManyRequests,
            ErrorCodes.RateLimited,
            message,
            retryAfter: wait
        );

    /// <summary>Creates the rejection for one of the <see cref="UpdateRefusals"/>.</summary>
    /// <param name="wait">The delay before the device should retry, since the same work would be rejected again.</param>
    public static DeviceRejection OfUpdate(string refusal, string message, TimeSpan wait) =>
        refusal switch
        {
            UpdateRefusals.NotSelected => NotSelected(message),
            UpdateRefusals.RoundClosed => RoundClosed(message, wait),
            UpdateRefusals.PlanOutdated => PlanOutdated(message, wait),
            _ => new(
                StatusCodes.Status422UnprocessableEntity,
                UpdateRejected,
                message,
                refusal,
                // An update corrupted in transit can be resent immediately.
                refusal == UpdateRefusals.Checksum
                    ? null
                    : wait
            ),
        };

    /// <summary>Creates the response in the standard error format.</summary>
    public IResult ToResult(HttpContext context)
    {
        var headers = context.Response.Headers;
        if (RetryAfter is { } wait)
            headers.RetryAfter = Math.Max(1, Math.Ceiling(wait.TotalSeconds))
                .ToString(CultureInfo.InvariantCulture);
        if (Status == StatusCodes.Status401Unauthorized)
            headers.WWWAuthenticate = "Bearer realm=\"orleansml\", error=\"invalid_token\"";
        return JsonResults.Of(
            new ApiError
            {
                Error = Message,
                Code = Code,
                Reason = Reason,
            },
            Status
        );
    }
}
