using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Federated.Protocol;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Routes;

/// <summary>Updates over HTTP, whole or in parts.</summary>
internal sealed class UpdateEndpoint(DeviceTasks tasks, UpdateReceiver receiver)
{
    /// <summary>The header with the number of update bytes received.</summary>
    public const string ReceivedHeader = "OML-Received";

    private const string Unit = "bytes";

    /// <summary>Handles <c>HEAD …/update</c>.</summary>
    public IResult Describe(string task, HttpContext context)
    {
        var call = DeviceCaller.CallOf(context);
        var claims = tasks.Require(task, call);
        SetReceivedHeader(context, receiver.ReceivedOf(claims, Announced(context.Request)));
        return Results.Ok();
    }

    /// <summary>Handles <c>PUT …/update</c>.</summary>
    public async Task<IResult> TakeAsync(string task, HttpContext context)
    {
        var call = DeviceCaller.CallOf(context);
        var claims = tasks.Require(task, call);
        var request = context.Request;
        var content = Announced(request);
        if (request.ContentLength is not { } length)
            throw new RequestException(
                StatusCodes.Status411LengthRequired,
                ErrorCodes.InvalidRequest,
                "An update upload requires a Content-Length header."
            );
        var range = ReadRange(request, length);
        RequestBodies.LiftServerLimit(context);
        var total = range?.Length ?? length;
        var progress = await receiver.TakeAsync(
            claims,
            content,
            total,
            range is null ? null : range.From ?? total,
            request.Body,
            call
        );
        if (progress.Answer is { } answer)
            return JsonResults.Of(answer);
        SetReceivedHeader(context, progress.Received);
        return progress.IsOutOfPlace
            ? new DeviceRejection(
                StatusCodes.Status416RangeNotSatisfiable,
                ErrorCodes.RangeNotSatisfiable,
                $"The range '{range}' does not continue the upload: {progress.Received} bytes of the update have been received. Resume from that offset."
            ).ToResult(context)
            : JsonResults.Of(new PartReceived(progress.Received), StatusCodes.Status202Accepted);
    }

    private static void SetReceivedHeader(HttpContext context, long received) =>
        context.Response.Headers[ReceivedHeader] = received.ToString(CultureInfo.InvariantCulture);

    private static ArtifactId Announced(HttpRequest request) =>
        ArtifactId.TryParse(request.Query["sha256"], null, out var id)
            ? id
            : throw RequestException.Invalid(
                $"sha256: expected the update's SHA-256, 64 lower-case hexadecimal digits, got '{request.Query["sha256"]}'."
            );

    private static ContentRangeHeaderValue? ReadRange(HttpRequest request, long length)
    {
        if (request.Headers.ContentRange.Count == 0)
            return null;
        return
            ContentRangeHeaderValue.TryParse(request.Headers.ContentRange.ToString(), out var range)
            && range is { Unit.Value: Unit, Length: > 0 }
            && (range.HasRange ? range.To - range.From + 1 : 0) == length
            ? range
            : throw RequestException.Invalid(
                $"Content-Range: expected 'bytes FIRST-LAST/TOTAL' for the {length} bytes of the body, or 'bytes */TOTAL' without a body, got '{request.Headers.ContentRange}'."
            );
    }
}
