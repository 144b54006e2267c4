using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Federated;

/// <summary>What a device is refused, with the stable words of docs/reference/device-protocol.md.</summary>
internal sealed class DeviceRejection(
    int status,
    string code,
    string message,
    string? reason = null,
    TimeSpan? retryAfter = null
) : Exception(message)
{
    /// <summary>The code of an update that doesn't count for what is in it; the reason says more.</summary>
    public const string UpdateRejected = "update_rejected";

    public int Status { get; } = status;

    public string Code { get; } = code;

    public string? Reason { get; } = reason;

    public TimeSpan? RetryAfter { get; } = retryAfter;

    /// <summary>The device must register again by its secret.</summary>
    public static DeviceRejection Unauthorized(string message, string reason) =>
        new(StatusCodes.Status401Unauthorized, ErrorCodes.Unauthorized, message, reason);

    public static DeviceRejection NotSelected(string message) =>
        new(StatusCodes.Status403Forbidden, UpdateRefusals.NotSelected, message);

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

    /// <summary>By what an update was refused for, see <see cref="UpdateRefusals"/>.</summary>
    /// <param name="refusal">One of them.</param>
    /// <param name="message">For people.</param>
    /// <param name="wait">Until the device may do better: the same work again would be refused again.</param>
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
                // What was damaged on its way is sent again at once.
                refusal == UpdateRefusals.Checksum
                    ? null
                    : wait
            ),
        };

    /// <summary>The answer, in the one shape of errors.</summary>
    public IResult Answer(HttpContext context)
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
