using System.Net;
using System.Text.Json;
using System.Web;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>Lets devices that reach only your backend use the device SDKs.</summary>
public static class FederatedRelay
{
    private const string Root = "fl/v1/";
    private const int MaxJsonBytes = 64 << 10;

    private static readonly TimeSpan FailoverDelay = TimeSpan.FromSeconds(1);

    /// <summary>Passes a device SDK's request to the device's grain. Rejections and outages become responses that the SDK understands.</summary>
    /// <param name="device">The grain of the device that your backend has authenticated.</param>
    /// <param name="request">The SDK's request.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="Contracts.Trust.AccessRefusedException">The Orleans client's key lacks the permission <c>Operate</c>.</exception>
    public static async Task<RelayResponse> RelayAsync(
        this IFederatedClientGrain device,
        RelayRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(device);
        ArgumentNullException.ThrowIfNull(request);
        RelayResponse response;
        try
        {
            response = await DispatchAsync(device, request, cancellationToken);
        }
        catch (Exception error)
            when (!cancellationToken.IsCancellationRequested && ToResponse(error) is { } rejection)
        {
            response = rejection;
        }

        return request.Method is "HEAD" ? response.WithoutBody() : response;
    }

    private static async Task<RelayResponse> DispatchAsync(
        IFederatedClientGrain device,
        RelayRequest request,
        CancellationToken token
    )
    {
        var target = request
            .Path[
                (
                    request.Path.IndexOf(Root, StringComparison.Ordinal) is >= 0 and var at
                        ? at + Root.Length
                        : 0
                )..
            ]
            .Split('?', 2);
        var sha256 = HttpUtility.ParseQueryString(target.ElementAtOrDefault(1) ?? "")["sha256"];
        var transfers = new RelayTransfers(request, token);
        switch (request.Method, Array.ConvertAll(target[0].Split('/'), Uri.UnescapeDataString))
        {
            case ("POST", ["devices"]):
                return await EnrolAsync(device, request, token);
            case ("POST", ["forget"]):
                var warning = await device.ForgetAsync(token);
                return RelayResponse.Json(
                    new DeviceForgotten { Warning = warning is "" ? null : warning }
                );
            case ("POST", ["check-in"]):
                return RelayResponse.Json(
                    await device.CheckInAsync(
                        await ReadAsync<CheckInRequest>(request, token),
                        token
                    )
                );
            case ("GET", ["jobs", var job, "model"]):
                return RelayResponse.Json(await device.GetModelAsync(job, token));
            case ("GET", ["models", var reference]):
                return RelayResponse.Json(await device.GetAliasedModelAsync(reference, token));
            case ("GET", ["jobs" or "models", var job, "files", var file]):
                return await transfers.DownloadAsync(
                    (offset, count, stop) =>
                        device.ReadFileAsync(job, ParseHash(file), offset, count, stop)
                );
            case ("GET", ["tasks", var task, "plan"]):
                return RelayResponse.Json(await device.GetPlanAsync(task, token));
            case ("GET" or "HEAD", ["tasks", var task, "weights"]):
                return await transfers.DownloadAsync(
                    (offset, count, stop) => device.ReadWeightsAsync(task, offset, count, stop)
                );
            case ("HEAD", ["tasks", var task, "update"]):
                return RelayResponse
                    .Bytes([])
                    .With(
                        RelayTransfers.Received,
                        await device.GetReceivedAsync(task, ParseHash(sha256), token)
                    );
            case ("PUT", ["tasks", var task, "update"]):
                return await transfers.UploadAsync(device, task, ParseHash(sha256));
            case ("GET", ["tasks", var task, "steps", var step]):
                return await device.WaitStepAsync(task, step, token) is { } input
                    ? RelayResponse.Bytes(input)
                    : RelayResponse.Json(new { retryAfterSeconds = 0 }, HttpStatusCode.Accepted);
            case ("PUT", ["tasks", var task, "steps", var step]):
                await device.SendStepAsync(
                    task,
                    step,
                    await transfers.ReadAllAsync(IFederatedClientGrain.MaxChunkBytes),
                    token
                );
                return RelayResponse.Bytes([]);
            default:
                throw new NotFoundException(
                    $"The device protocol has no route {request.Method} {Root}{target[0]}."
                );
        }
    }

    private static async Task<RelayResponse> EnrolAsync(
        IFederatedClientGrain device,
        RelayRequest request,
        CancellationToken token
    )
    {
        var registration = await ReadAsync<DeviceRegistration>(request, token);
        var sent = registration.Labels;
        var labels = sent is null ? [] : new Dictionary<string, string>(sent);
        foreach (var (name, value) in request.Labels)
            labels[name] = value;

        // The SDK expects a token, but it is the backend that authenticates the device.
        var status = registration.Rejoin
            ? await device.RejoinAsync(labels, token)
            : await device.EnrolAsync(labels, token);
        return RelayResponse.Json(
            new DeviceRegistered
            {
                Device = status.Device,
                Token = "relayed",
                ExpiresAt = DateTimeOffset.MaxValue,
            }
        );
    }

    private static async Task<T> ReadAsync<T>(RelayRequest request, CancellationToken token)
    {
        try
        {
            var body = await new RelayTransfers(request, token).ReadAllAsync(MaxJsonBytes);
            return JsonSerializer.Deserialize<T>(body, ContractsJson.Options)
                ?? throw new JsonException("It is null.");
        }
        catch (JsonException error)
        {
            throw new InvalidInputException(
                $"The body is not the JSON of a {typeof(T).Name}: {error.Message}",
                error
            );
        }
    }

    private static ArtifactId ParseHash(string? text) =>
        ArtifactId.TryParse(text, null, out var hash)
            ? hash
            : throw new InvalidInputException(
                $"sha256: expected 64 lower-case hexadecimal digits, got '{text}'."
            );

    private static RelayResponse? ToResponse(Exception error) =>
        error switch
        {
            DeviceRejectedException e => RelayResponse.Error(
                (HttpStatusCode)e.Status,
                e.Code,
                e.Message,
                e.Reason,
                e.RetryAfter
            ),
            InvalidInputException => RelayResponse.Error(
                HttpStatusCode.BadRequest,
                OrleansMlErrorCodes.InvalidInput,
                error.Message
            ),
            NotFoundException => RelayResponse.Error(
                HttpStatusCode.NotFound,
                OrleansMlErrorCodes.NotFound,
                error.Message
            ),
            ConflictException => RelayResponse.Error(
                HttpStatusCode.Conflict,
                OrleansMlErrorCodes.Conflict,
                error.Message
            ),
            OverloadedException e => RelayResponse.Error(
                HttpStatusCode.TooManyRequests,
                OrleansMlErrorCodes.Overloaded,
                e.Message,
                retryAfter: e.RetryAfter ?? FailoverDelay
            ),
            UnavailableException e => RelayResponse.Error(
                HttpStatusCode.ServiceUnavailable,
                OrleansMlErrorCodes.Unavailable,
                e.Message,
                retryAfter: e.RetryAfter ?? FailoverDelay
            ),
            // Orleans' messages name silos, which are none of a device's business.
            OrleansException or TimeoutException or OperationCanceledException =>
                RelayResponse.Error(
                    HttpStatusCode.ServiceUnavailable,
                    OrleansMlErrorCodes.Unavailable,
                    "The cluster is failing over. Send the request again.",
                    retryAfter: FailoverDelay
                ),
            _ => null,
        };
}
