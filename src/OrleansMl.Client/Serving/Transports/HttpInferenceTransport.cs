using System.Buffers;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Transports;

/// <summary>Sends Open Inference Protocol requests over HTTP, using pooled memory.</summary>
internal sealed class HttpInferenceTransport : IInferenceTransport
{
    private const string KeyHeader = "X-Request-Key";
    private const int FirstRead = 64 * 1024;

    private readonly HttpMessageInvoker _http;
    private readonly OrleansMlClientOptions _options;
    private readonly AuthenticationHeaderValue? _authorization;

    public HttpInferenceTransport(OrleansMlClientOptions options)
    {
        _options = options;
        _http = new HttpMessageInvoker(
            options.MessageHandler
                // Tensors compress poorly, so do not request compression.
                ?? options.NewHandler(DecompressionMethods.None),
            disposeHandler: options.MessageHandler is null
        );
        if (!string.IsNullOrEmpty(options.ApiKey))
            _authorization = new AuthenticationHeaderValue("Bearer", options.ApiKey);
    }

    public string Name => "http";

    /// <summary>The HTTP invoker.</summary>
    public HttpMessageInvoker Http => _http;

    public async Task<InferenceResponse> InferAsync(
        Uri endpoint,
        ResilientCall call,
        CancellationToken cancellationToken
    )
    {
        var path = $"{Path(call)}/infer";
        using var content = new InferenceRequestContent(
            call.Request!,
            call.AttemptMicroseconds,
            _options.TensorFormat
        );
        using var request = Request(HttpMethod.Post, endpoint, path);
        request.Content = content;
        if (content.HeadLength is { } length)
            request.Headers.TryAddWithoutValidation(
                InferenceRequestContent.HeaderLength,
                length.ToString(CultureInfo.InvariantCulture)
            );
        if (call.Options.Key is { } key)
            request.Headers.TryAddWithoutValidation(KeyHeader, key);
        return await SendAsync(request, path, ReadIdentifiedAsync, cancellationToken);
    }

    public async Task<ModelDescription> DescribeAsync(
        Uri endpoint,
        ResilientCall call,
        CancellationToken cancellationToken
    )
    {
        var path = Path(call);
        using var request = Request(HttpMethod.Get, endpoint, path);
        request.Headers.TryAddWithoutValidation("Prefer", "signature");
        return await SendAsync(request, path, ReadDescriptionAsync, cancellationToken);
    }

    public void Dispose() => _http.Dispose();

    // Validated names and references need no escaping.
    private static string Path(ResilientCall call) =>
        $"v2/models/{call.Model}{(call.Options.Reference is { } reference ? $"/versions/{reference}" : "")}";

    private HttpRequestMessage Request(HttpMethod method, Uri endpoint, string path)
    {
        var request = new HttpRequestMessage(method, new Uri(endpoint, path));
        request.Headers.Authorization = _authorization;
        return request;
    }

    private async Task<T> SendAsync<T>(
        HttpRequestMessage request,
        string path,
        Func<HttpResponseMessage, CancellationToken, Task<T>> read,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var response = await _http.SendAsync(request, cancellationToken);
            if (!response.IsSuccessStatusCode)
                throw await GatewayFailure.ReadAsync(
                    new GatewayCall(request.Method, path),
                    response,
                    _options.TimeProvider,
                    cancellationToken
                );
            return await read(response, cancellationToken);
        }
        catch (HttpRequestException e)
        {
            throw Unanswered(e, GatewayFailure.FailureOf(e));
        }
        catch (EndOfStreamException e)
        {
            throw Unexpected(e);
        }
        catch (IOException e)
        {
            // The connection broke mid-response.
            throw Unanswered(e, CallFailure.Lost);
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            throw Unexpected(e);
        }

        OrleansMlException Unexpected(Exception e) =>
            new(
                HttpStatusCode.OK,
                OrleansMlErrorCodes.UnexpectedAnswer,
                $"{new GatewayCall(request.Method, path)}: {e.Message}",
                innerException: e
            );

        static OrleansMlException Unanswered(Exception e, CallFailure failure) =>
            new(
                null,
                OrleansMlErrorCodes.Unavailable,
                e.InnerException?.Message ?? e.Message,
                innerException: e
            )
            {
                Failure = failure,
            };
    }

    private async Task<InferenceResponse> ReadIdentifiedAsync(
        HttpResponseMessage response,
        CancellationToken cancellationToken
    )
    {
        var result = await ReadResponseAsync(response, cancellationToken);
        return response.Headers.NonValidated.TryGetValues("X-Prediction-Id", out var id)
            ? result with
            {
                PredictionId = PredictionId.Parse(id.ToString()),
                IsUnstored = response.Headers.NonValidated.Contains("X-Prediction-Stored"),
            }
            : result;
    }

    private async Task<InferenceResponse> ReadResponseAsync(
        HttpResponseMessage response,
        CancellationToken cancellationToken
    )
    {
        var memory = new TensorMemory();
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        if (HeadLength(response) is not { } head)
        {
            // A JSON-only response.
            var all = await ReadAsync(body, response.Content.Headers, memory, cancellationToken);
            var result = InferenceResponseJson.Read(all);
            memory.Release();
            return result;
        }
        if (head > _options.MaxResponseBytes)
            throw TooLarge();
        if (head > response.Content.Headers.ContentLength)
            throw new FormatException(
                Invariant(
                    $"The response header {InferenceRequestContent.HeaderLength} declares {head} bytes of JSON, but the body has only {response.Content.Headers.ContentLength} bytes."
                )
            );
        var json = ArrayPool<byte>.Shared.Rent(head);
        try
        {
            var got = await body.ReadAtLeastAsync(
                json.AsMemory(0, head),
                head,
                throwOnEndOfStream: false,
                cancellationToken
            );
            if (got < head)
                throw new FormatException(
                    Invariant(
                        $"The response header {InferenceRequestContent.HeaderLength} declares {head} bytes of JSON, but the body has only {got} bytes."
                    )
                );
            // A separate buffer keeps the first tensor's elements aligned.
            var tensors = await ReadAsync(
                body,
                response.Content.Headers,
                memory,
                cancellationToken,
                head
            );
            return BinaryResponse.Read(json.AsSpan(0, head), tensors, memory);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(json);
        }
    }

    private static int? HeadLength(HttpResponseMessage response) =>
        response.Headers.TryGetValues(InferenceRequestContent.HeaderLength, out var values)
        || response.Content.Headers.TryGetValues(InferenceRequestContent.HeaderLength, out values)
            ? int.TryParse(
                values.First(),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var length
            )
                ? length
                : throw new FormatException(
                    $"The response header {InferenceRequestContent.HeaderLength} must be a number of bytes, got '{values.First()}'."
                )
            : null;

    // Reads the remainder into pooled memory, in one go if the length is known.
    private async Task<ReadOnlyMemory<byte>> ReadAsync(
        Stream body,
        HttpContentHeaders headers,
        TensorMemory memory,
        CancellationToken cancellationToken,
        int before = 0
    )
    {
        var known = headers.ContentEncoding.Count == 0 ? headers.ContentLength - before : null;
        if (known > _options.MaxResponseBytes)
            throw TooLarge();
        var buffer = memory.Rent((int)Math.Max(1, known ?? FirstRead));
        var length = 0;
        while (known is null || length < known)
        {
            if (length == buffer.Length)
            {
                if (length >= _options.MaxResponseBytes)
                    throw TooLarge();
                buffer = memory.Grow(buffer, length, length + FirstRead);
            }
            var max = (int)Math.Min(buffer.Length, known ?? buffer.Length) - length;
            var read = await body.ReadAsync(buffer.AsMemory(length, max), cancellationToken);
            if (read == 0 && known is not null)
                throw new EndOfStreamException(
                    Invariant($"the response ended after {length} of {known} bytes")
                );
            if (read == 0)
                break;
            length += read;
        }
        return length <= _options.MaxResponseBytes ? buffer.AsMemory(0, length) : throw TooLarge();
    }

    private OrleansMlException TooLarge() =>
        new(
            HttpStatusCode.OK,
            OrleansMlErrorCodes.UnexpectedAnswer,
            Invariant(
                $"the response is larger than {nameof(OrleansMlClientOptions.MaxResponseBytes)} allows ({_options.MaxResponseBytes} bytes)."
            )
        );

    private static async Task<ModelDescription> ReadDescriptionAsync(
        HttpResponseMessage response,
        CancellationToken cancellationToken
    )
    {
        using var document = await JsonDocument.ParseAsync(
            await response.Content.ReadAsStreamAsync(cancellationToken),
            cancellationToken: cancellationToken
        );
        var root = document.RootElement;
        try
        {
            return new ModelDescription
            {
                Model = root.GetProperty("name").GetString()!,
                Version = int.Parse(
                    root.GetProperty("versions")[0].GetString()!,
                    CultureInfo.InvariantCulture
                ),
                Inputs = Tensors(root.GetProperty("inputs")),
                Outputs = Tensors(root.GetProperty("outputs")),
                RowClasses = root.TryGetProperty("row_classes", out var classes)
                    ? classes.Deserialize<RowClasses>(ResponseJson.Options)
                    : null,
                Split = root.TryGetProperty("split", out var split)
                    ? split.Deserialize<TrafficShare[]>(ResponseJson.Options)
                    : null,
                Signature = root.TryGetProperty("signature", out var signature)
                    ? signature.Deserialize<ModelSignature>(ResponseJson.Options)
                    : null,
            };
        }
        catch (Exception e)
            when (e
                    is KeyNotFoundException
                        or InvalidOperationException
                        or IndexOutOfRangeException
                        or ArgumentNullException
            )
        {
            throw new FormatException($"not valid model metadata: {e.Message}", e);
        }

        static TensorSignature[] Tensors(JsonElement tensors) =>
            [
                .. tensors
                    .EnumerateArray()
                    .Select(tensor => new TensorSignature
                    {
                        Name = tensor.GetProperty("name").GetString()!,
                        Datatype = tensor.GetProperty("datatype").GetString()!,
                        Shape =
                        [
                            .. tensor
                                .GetProperty("shape")
                                .EnumerateArray()
                                .Select(d => d.GetInt64()),
                        ],
                    }),
            ];
    }
}
