using System.Runtime.CompilerServices;
using Grpc.Core;
using OrleansMl.Client.Endpoints;
using OrleansMl.Client.Serving.Transports;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Serving.Grpc.Protocol;

namespace OrleansMl.Client.Serving;

/// <summary>
/// Runs models over gRPC, with single requests or streams of requests. Single requests get the same retries, hedging and circuit breaker as
/// in <see cref="InferenceClient"/>. Instances are thread-safe.
/// </summary>
public sealed class GrpcInferenceClient : IInferenceClient
{
    private readonly InferenceClient _client;
    private readonly GrpcInferenceTransport _transport;
    private readonly EndpointDirectory _endpoints;

    internal GrpcInferenceClient(
        InferenceClient client,
        GrpcInferenceTransport transport,
        EndpointDirectory endpoints
    )
    {
        _client = client;
        _transport = transport;
        _endpoints = endpoints;
    }

    /// <inheritdoc/>
    public Task<InferenceResponse> InferAsync(
        string model,
        InferenceRequest request,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    ) => _client.InferAsync(model, request, options, cancellationToken);

    /// <inheritdoc/>
    public Task<ModelDescription> DescribeAsync(
        string model,
        InferenceCallOptions? options = null,
        CancellationToken cancellationToken = default
    ) => _client.DescribeAsync(model, options, cancellationToken);

    /// <summary>
    /// Streams requests over one call and returns the responses in request order. The gateway runs several requests of the stream
    /// concurrently. If too many are in flight, the gateway applies backpressure, so <paramref name="requests"/> is read more slowly. A stream uses a single gateway, and throws an exception if that gateway fails. After a stream fails,
    /// you can resend the requests that got no response.
    /// </summary>
    /// <param name="model">The model's name.</param>
    /// <param name="requests">The requests to send. Do not modify a request's tensor memory until its response arrives.</param>
    /// <param name="options">The model version, routing key and timeout for the whole stream. By default, a stream has no timeout.</param>
    /// <param name="cancellationToken">Cancels the stream.</param>
    /// <exception cref="OrleansMlException">
    /// The stream could not be opened, or broke. An invalid request causes no exception, because its error is returned as an item of the
    /// stream.
    /// </exception>
    public async IAsyncEnumerable<InferenceStreamResponse> StreamAsync(
        string model,
        IAsyncEnumerable<InferenceRequest> requests,
        InferenceCallOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(requests);
        options ??= InferenceCallOptions.Default;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var endpoint = _endpoints.Current;
        using var call = _transport.Open(endpoint, options, stop.Token);
        var sending = SendAsync(call.RequestStream, model, options.Reference, requests, stop.Token);
        try
        {
            while (await NextAsync(call, endpoint, stop.Token) is { } message)
                yield return Read(message);
        }
        finally
        {
            // Stop sending when the caller stops reading.
            await stop.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await sending;
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    private static async Task SendAsync(
        IClientStreamWriter<ModelInferRequest> writer,
        string model,
        string? reference,
        IAsyncEnumerable<InferenceRequest> requests,
        CancellationToken cancellationToken
    )
    {
        await foreach (var request in requests.WithCancellation(cancellationToken))
            await writer.WriteAsync(
                GrpcMessages.Of(model, reference, request, request.Parameters.TimeoutMicroseconds),
                cancellationToken
            );
        await writer.CompleteAsync();
    }

    private async Task<ModelStreamInferResponse?> NextAsync(
        AsyncDuplexStreamingCall<ModelInferRequest, ModelStreamInferResponse> call,
        Uri endpoint,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await call.ResponseStream.MoveNext(cancellationToken)
                ? call.ResponseStream.Current
                : null;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            // The connection failed during a write, or the stream's deadline passed.
            _endpoints.TurnFrom(endpoint);
            throw GrpcFailure.Of(new RpcException(StatusOf(call, e)));
        }
        catch (RpcException e)
        {
            _endpoints.TurnFrom(endpoint);
            throw GrpcFailure.Of(e);
        }
    }

    private static Status StatusOf(
        AsyncDuplexStreamingCall<ModelInferRequest, ModelStreamInferResponse> call,
        OperationCanceledException exception
    )
    {
        try
        {
            return call.GetStatus();
        }
        catch (InvalidOperationException)
        {
            // The call has no status yet.
            return new Status(StatusCode.Unavailable, exception.Message);
        }
    }

    private static InferenceStreamResponse Read(ModelStreamInferResponse message)
    {
        if (message.ErrorMessage.Length > 0)
            return new InferenceStreamResponse(
                null,
                new OrleansMlException(
                    null,
                    OrleansMlErrorCodes.StreamedError,
                    message.ErrorMessage
                )
            );
        try
        {
            return new InferenceStreamResponse(GrpcMessages.Read(message.InferResponse), null);
        }
        catch (FormatException e)
        {
            throw GrpcInferenceTransport.Unexpected(e);
        }
    }
}
