using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Client.Federated;

/// <summary>Implements docs/reference/device-protocol.md for one device. The device registers again when its token has expired.</summary>
internal sealed class DeviceConnection(
    GatewayTransport transport,
    DeviceRegistration registration,
    DeviceRegistered? registered = null
)
{
    private const string Root = "fl/v1";
    private const string FullContentType = "application/octet-stream";
    private const string DeltaContentType = "application/vnd.oml.delta";
    private const string ReceivedHeader = "OML-Received";
    private const int PartBytes = 1 << 20;
    private const int MaxUploadRestarts = 3;

    // The gateway holds a long poll slightly longer than requested.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    // The longest a gateway takes to respond for a step that is still open.
    private static readonly TimeSpan StepWait = TimeSpan.FromSeconds(15);

    private DeviceRegistered? _device = registered;

    /// <summary>The device's number.</summary>
    public long Number => _device?.Device ?? 0;

    public GatewayTransport Transport => transport;

    public TimeProvider Time => transport.Options.TimeProvider;

    /// <summary>Registers the device, or renews its token.</summary>
    public async Task RegisterAsync(
        string? enrolmentToken,
        bool rejoins,
        CancellationToken cancellationToken
    ) =>
        _device = await transport.SendAsync(
            transport.At($"{Root}/devices").Call(HttpMethod.Post) with
            {
                Content = GatewayContent.Json(
                    registration with
                    {
                        Rejoin = rejoins,
                    },
                    DeviceJson.Default.DeviceRegistration
                ),
                Token = enrolmentToken ?? "",
            },
            DeviceJson.Default.DeviceRegistered,
            cancellationToken
        );

    public Task<CheckInResponse> CheckInAsync(
        CheckInRequest request,
        CancellationToken cancellationToken
    ) =>
        SendAsync(
            transport.At($"{Root}/check-in").Call(HttpMethod.Post) with
            {
                Content = GatewayContent.Json(request, DeviceJson.Default.CheckInRequest),
                Waits =
                    request.WaitSeconds == 0
                        ? TimeSpan.Zero
                        : TimeSpan.FromSeconds(request.WaitSeconds) + Margin,
            },
            DeviceJson.Default.CheckInResponse,
            cancellationToken
        );

    public Task<CurrentModel> GetModelAsync(string job, CancellationToken cancellationToken) =>
        SendAsync(
            transport.At($"{Root}/jobs").Add(job, "model").Get(),
            DeviceJson.Default.CurrentModel,
            cancellationToken
        );

    public Task<AliasedModel> GetAliasAsync(string name, CancellationToken cancellationToken) =>
        SendAsync(
            transport.At($"{Root}/models").Add(name).Get(),
            DeviceJson.Default.AliasedModel,
            cancellationToken
        );

    public Task<DeviceForgotten> ForgetAsync(CancellationToken cancellationToken) =>
        SendAsync(
            transport.At($"{Root}/forget").Call(HttpMethod.Post),
            DeviceJson.Default.DeviceForgotten,
            cancellationToken
        );

    /// <summary>Whether a name is a model and alias instead of a job.</summary>
    public static bool IsAlias(string name) => name.Contains('@', StringComparison.Ordinal);

    /// <summary>Requests a task's weights from an offset, and leaves the body to the caller.</summary>
    public Task<HttpResponseMessage> OpenWeightsAsync(
        string task,
        long offset,
        CancellationToken cancellationToken
    ) =>
        SendAsync(
            Task(task, "weights").Get() with
            {
                Accept = FullContentType,
                Streamed = true,
                Offset = offset,
            },
            cancellationToken
        );

    /// <summary>Requests a file of a job or an alias from an offset, and leaves the body to the caller.</summary>
    public Task<HttpResponseMessage> GetFileAsync(
        string name,
        ArtifactId file,
        long offset,
        CancellationToken cancellationToken
    ) =>
        SendAsync(
            transport
                .At(Root)
                .Add(IsAlias(name) ? "models" : "jobs")
                .Add(name, "files", file.Hex)
                .Get() with
            {
                Accept = FullContentType,
                Streamed = true,
                Offset = offset,
            },
            cancellationToken
        );

    /// <summary>Downloads a task's base weights and verifies their hash.</summary>
    /// <param name="expected">The weights' metadata from the check-in.</param>
    /// <param name="before">The earlier weights against which the cluster may send a delta, or null if the device has no earlier weights.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<byte[]> GetWeightsAsync(
        string task,
        BaseWeights expected,
        byte[]? before,
        CancellationToken cancellationToken
    )
    {
        var bytes = await DownloadAsync();
        // The delta was corrupted in transit or is for another file, so download the full weights.
        if (bytes is null)
        {
            before = null;
            bytes = await DownloadAsync();
        }
        var hash = ArtifactId.Of(bytes!);
        return hash == expected.Sha256
            ? bytes!
            : throw new OrleansMlException(
                HttpStatusCode.OK,
                OrleansMlErrorCodes.UnexpectedAnswer,
                $"Checksum mismatch after the download. The weights have the SHA-256 {hash} instead of {expected.Sha256}."
            );

        async Task<byte[]?> DownloadAsync()
        {
            var path = Task(task, "weights");
            if (before is not null)
                path = path.With("from", ArtifactId.Of(before));
            using var response = await SendAsync(
                path.Get() with
                {
                    Accept = before is null
                        ? FullContentType
                        : $"{FullContentType}, {DeltaContentType}",
                    Transfer = true,
                    TransferBytes = expected.Bytes,
                },
                cancellationToken
            );
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return
                before is not null
                && response.Content.Headers.ContentType?.MediaType == DeltaContentType
                ? TryApply(before, body)
                : body;
        }
    }

    /// <summary>
    /// Sends an update. The call is idempotent, so a retry gets the original response. If <paramref name="isResumable"/> is set, a large
    /// update continues where an earlier call stopped.
    /// </summary>
    public async Task<UpdateResponse> SendUpdateAsync(
        string task,
        byte[] update,
        bool isResumable,
        CancellationToken cancellationToken
    )
    {
        var path = Task(task, "update").With("sha256", ArtifactId.Of(update));
        for (
            var attempt = 0;
            isResumable && update.Length > PartBytes && attempt <= MaxUploadRestarts;
            attempt++
        )
        {
            try
            {
                return await SendPartsAsync(path, update, cancellationToken);
            }
            catch (OrleansMlException error)
                when (error.Status is HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                // A part broke off, or reached another silo. If a load balancer keeps doing that, only the whole file gets through.
            }
        }
        return await PutAsync(path, update, null, cancellationToken);
    }

    /// <summary>Sends a message for a step of secure aggregation. Sending the same message again is harmless.</summary>
    public async Task SendStepAsync(
        string task,
        string step,
        byte[] message,
        CancellationToken cancellationToken
    )
    {
        using var _ = await SendAsync(
            Task(task, "steps").Add(step).Call(HttpMethod.Put) with
            {
                Content = GatewayContent.Binary(message),
            },
            cancellationToken
        );
    }

    /// <summary>Gets the device's input for a step of secure aggregation, once the previous step has ended.</summary>
    public async Task<byte[]> GetStepAsync(
        string task,
        string step,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            using var response = await SendAsync(
                Task(task, "steps").Add(step).Get() with
                {
                    Accept = FullContentType,
                    Waits = StepWait + Margin,
                },
                cancellationToken
            );
            if (response.StatusCode != HttpStatusCode.Accepted)
                return await response.Content.ReadAsByteArrayAsync(cancellationToken);
        }
    }

    private async Task<UpdateResponse> SendPartsAsync(
        GatewayPath path,
        byte[] update,
        CancellationToken cancellationToken
    )
    {
        for (var start = await GetReceivedAsync(path, cancellationToken); ; start += PartBytes)
        {
            var part = update.AsMemory(start, Math.Min(PartBytes, update.Length - start));
            var range = part.IsEmpty
                ? new ContentRangeHeaderValue(update.Length)
                : new ContentRangeHeaderValue(start, start + part.Length - 1, update.Length);
            var response = await PutAsync(path, part, range, cancellationToken);

            // Only an acceptance names a round. It comes early if the response to an earlier upload was lost.
            if (response.Round > 0)
                return response;
            if (start + part.Length == update.Length)
                throw new OrleansMlException(
                    "The gateway has received the whole update, but has not accepted it yet."
                );
        }
    }

    private async Task<int> GetReceivedAsync(GatewayPath path, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await SendAsync(path.Call(HttpMethod.Head), cancellationToken);
            return response.Headers.TryGetValues(ReceivedHeader, out var values)
                ? int.Parse(values.First(), CultureInfo.InvariantCulture)
                : 0;
        }
        catch (OrleansMlException error) when (!DeviceSession.IsTemporary(error))
        {
            // This response has no body, so only the first part's can say whether the task has ended.
            return 0;
        }
    }

    private Task<UpdateResponse> PutAsync(
        GatewayPath path,
        ReadOnlyMemory<byte> body,
        ContentRangeHeaderValue? range,
        CancellationToken cancellationToken
    ) =>
        SendAsync(
            path.Call(HttpMethod.Put) with
            {
                Content = () =>
                    new ReadOnlyMemoryContent(body)
                    {
                        Headers = { ContentType = new(FullContentType), ContentRange = range },
                    },
                Transfer = true,
                TransferBytes = body.Length,
            },
            DeviceJson.Default.UpdateResponse,
            cancellationToken
        );

    private static byte[]? TryApply(byte[] before, byte[] delta)
    {
        using var into = new MemoryStream(before.Length);
        try
        {
            WeightsDelta.Apply(new MemoryStream(before), new MemoryStream(delta), into);
            return into.ToArray();
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private GatewayPath Task(string task, string part) =>
        transport.At($"{Root}/tasks").Add(task, part);

    private Task<T> SendAsync<T>(
        GatewayCall call,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken
    ) =>
        KnownAsync(
            token => transport.SendAsync(call with { Token = token }, type, cancellationToken),
            cancellationToken
        );

    private async Task<HttpResponseMessage> SendAsync(
        GatewayCall call,
        CancellationToken cancellationToken
    )
    {
        var response = await KnownAsync(
            token => transport.SendAsync(call with { Token = token }, cancellationToken),
            cancellationToken
        );
        if (response.Content.Headers.ContentType?.MediaType is not "text/html")
            return response;

        // A captive portal responds to every request with its own page.
        response.Dispose();
        throw new OrleansMlException(
            $"{call} returned a web page instead of a gateway's response."
        );
    }

    private async Task<T> KnownAsync<T>(
        Func<string, Task<T>> call,
        CancellationToken cancellationToken
    )
    {
        if (_device is null)
            await RegisterAsync(enrolmentToken: null, rejoins: false, cancellationToken);
        try
        {
            return await call(_device!.Token);
        }
        catch (OrleansMlException e) when (e.Status == HttpStatusCode.Unauthorized)
        {
            // Register again with the long-lived secret: tokens expire, and a restored cluster may not recognize one.
            await RegisterAsync(enrolmentToken: null, rejoins: false, cancellationToken);
            return await call(_device!.Token);
        }
    }
}
