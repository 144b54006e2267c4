using System.Net;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Fails a request that transfers no bytes for too long with a network error, which the AWS SDK retries. Object bodies are monitored as they
/// are read. Other responses are short and are buffered here, because the SDK reads them without cancellation.
/// </summary>
internal sealed class IdleTimeoutHandler(
    HttpMessageHandler inner,
    TimeSpan limit,
    TimeProvider time
) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        using var deadline = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            deadline.Token,
            cancellationToken
        );
        if (request.Content is { } body)
            request.Content = new WatchedContent(body, () => deadline.CancelAfter(limit));
        HttpResponseMessage response;
        try
        {
            response = await base.SendAsync(request, either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException(
                Invariant($"no response within {limit.TotalSeconds:0} s"),
                e
            );
        }
        try
        {
            await WatchAsync(request, response, cancellationToken);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private async Task WatchAsync(
        HttpRequestMessage request,
        HttpResponseMessage response,
        CancellationToken cancellationToken
    )
    {
        var responseContent = response.Content;
        Stream guarded = RemoteStreams.Guard(
            await responseContent.ReadAsStreamAsync(cancellationToken),
            limit,
            time
        );
        if (!IsObject(request, response))
        {
            var copy = new MemoryStream();
            await using (guarded)
                await CopyAsync(guarded, copy, cancellationToken);
            copy.Position = 0;
            guarded = copy;
        }
        response.Content = new StreamContent(guarded);
        foreach (var (name, values) in responseContent.Headers.NonValidated)
            response.Content.Headers.TryAddWithoutValidation(name, values);
    }

    private static async Task CopyAsync(
        Stream source,
        MemoryStream target,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await source.CopyToAsync(target, cancellationToken);
        }
        catch (TimeoutException e)
        {
            throw new HttpRequestException(e.Message, e);
        }
    }

    /// <summary>Checks for a successful GET that is not a list request.</summary>
    private static bool IsObject(HttpRequestMessage request, HttpResponseMessage response) =>
        request.Method == HttpMethod.Get
        && response.IsSuccessStatusCode
        && request.RequestUri?.Query.Contains("list-type", StringComparison.Ordinal) != true;

    /// <summary>Reports each chunk as it is sent.</summary>
    private sealed class WatchedContent : HttpContent
    {
        private const int PieceBytes = 64 << 10;

        private readonly HttpContent _body;
        private readonly Action _sent;

        public WatchedContent(HttpContent body, Action sent)
        {
            _body = body;
            _sent = sent;
            foreach (var (name, values) in body.Headers.NonValidated)
                Headers.TryAddWithoutValidation(name, values);
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream,
            TransportContext? context,
            CancellationToken cancellationToken
        )
        {
            var source = await _body.ReadAsStreamAsync(cancellationToken);
            var piece = new byte[PieceBytes];
            while (await source.ReadAsync(piece, cancellationToken) is > 0 and var read)
            {
                await stream.WriteAsync(piece.AsMemory(0, read), cancellationToken);
                _sent();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = _body.Headers.ContentLength ?? 0;
            return _body.Headers.ContentLength is not null;
        }
    }
}
