using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Updates.Transfers;

namespace OrleansMl.Client;

/// <summary>Reads the Server-Sent Events of one connection, one at a time.</summary>
internal sealed class ServerSentEventReader : IAsyncDisposable
{
    private readonly GatewayCall _call;
    private readonly HttpResponseMessage _response;
    private readonly IdleTimeoutStream _stream;
    private readonly IAsyncEnumerator<SseItem<byte[]>> _items;
    private readonly SseParser<byte[]> _parser;

    // Why the stream ended before its last event.
    private string _failure = "the stream ended";

    private ServerSentEventReader(
        GatewayCall call,
        HttpResponseMessage response,
        IdleTimeoutStream stream,
        CancellationToken cancellationToken
    )
    {
        _call = call;
        _response = response;
        _stream = stream;
        _parser = SseParser.Create(stream, static (_, data) => data.ToArray());
        _items = _parser.EnumerateAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
    }

    /// <summary>The ID of the event after which to resume.</summary>
    private string? LastEventId => _parser.LastEventId is { Length: > 0 } id ? id : null;

    /// <summary>Streams events, reconnecting as needed, until the reader stops.</summary>
    /// <param name="transport">The transport that opens the connections.</param>
    /// <param name="call">The request that opens the stream.</param>
    /// <param name="resumes">Whether a new connection resumes after the last event instead of starting over.</param>
    /// <param name="isFinal">A function that returns true if an error event should be thrown as an exception, or false if the stream should be reopened.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="OrleansMlException">The server sent an error that is not retried, or too many consecutive connections broke without an event.</exception>
    public static async IAsyncEnumerable<(
        ServerSentEventReader Stream,
        SseItem<byte[]> Item
    )> FollowAsync(
        GatewayTransport transport,
        GatewayCall call,
        bool resumes,
        Func<OrleansMlException, bool> isFinal,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var retry = new StreamRetry(transport, call.ToString());
        ServerSentEventReader? stream = null;
        SseItem<byte[]> next = default;
        try
        {
            while (true)
            {
                await retry.ExecuteAsync(ReadNextAsync, cancellationToken);
                if (resumes)
                {
                    call = call with { LastEventId = stream!.LastEventId };
                    retry.Reset();
                }
                yield return (stream!, next);
            }
        }
        finally
        {
            await CloseAsync();
        }

        async Task<string?> ReadNextAsync()
        {
            stream ??= await OpenAsync(transport, call, cancellationToken);
            var item = await stream.ReadAsync();
            if (item is { EventType: not "error" })
            {
                next = item.Value;
                return null;
            }

            var failure = stream._failure;
            if (item is not null)
            {
                var error = GatewayFailure.Of(null, stream.Parse<ApiError>(item.Value));
                failure = isFinal(error) ? throw error : error.Message;
            }
            await CloseAsync();
            return failure;
        }

        ValueTask CloseAsync() => Interlocked.Exchange(ref stream, null)?.DisposeAsync() ?? default;
    }

    private static async Task<ServerSentEventReader> OpenAsync(
        GatewayTransport transport,
        GatewayCall call,
        CancellationToken cancellationToken
    )
    {
        call = call with { Accept = "text/event-stream", Streamed = true };
        var response = await transport.SendAsync(call, cancellationToken);
        try
        {
            if (response.Content.Headers.ContentType?.MediaType != "text/event-stream")
                throw new OrleansMlException(
                    response.StatusCode,
                    OrleansMlErrorCodes.UnexpectedAnswer,
                    $"{call} returned the content type '{response.Content.Headers.ContentType}', expected text/event-stream."
                );
            return new ServerSentEventReader(
                call,
                response,
                new IdleTimeoutStream(
                    await response.Content.ReadAsStreamAsync(cancellationToken),
                    transport.Options.StreamIdleTimeout,
                    transport.Options.TimeProvider
                ),
                cancellationToken
            );
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    /// <summary>Reads the next event, or returns null if the connection ended or broke. <see cref="FollowAsync"/> handles a closed connection.</summary>
    private async Task<SseItem<byte[]>?> ReadAsync()
    {
        try
        {
            return await _items.MoveNextAsync() ? _items.Current : null;
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            // The caller reconnects or fails with this reason.
            _failure = e.Message;
            return null;
        }
    }

    /// <summary>Reads the JSON of an event.</summary>
    public T Parse<T>(SseItem<byte[]> item)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(item.Data, ResponseJson.Options)
                ?? throw new JsonException("the data is null");
        }
        catch (JsonException e)
        {
            throw new OrleansMlException(
                _response.StatusCode,
                OrleansMlErrorCodes.UnexpectedAnswer,
                $"{_call} sent an event '{item.EventType}' that can't be read as {typeof(T).Name}: {e.Message}",
                innerException: e
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _items.DisposeAsync();
        await _stream.DisposeAsync();
        _response.Dispose();
    }
}
