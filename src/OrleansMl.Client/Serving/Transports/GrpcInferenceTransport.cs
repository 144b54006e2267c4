using System.Collections.Concurrent;
using System.Globalization;
using Grpc.Core;
using Grpc.Net.Client;
using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Serving.Grpc.Protocol;

namespace OrleansMl.Client.Serving.Transports;

/// <summary>
/// Sends Open Inference Protocol requests over gRPC, with tensors as raw bytes in requests and responses. A call's remaining time is sent
/// as the gRPC deadline and as the protocol's timeout.
/// </summary>
internal sealed class GrpcInferenceTransport : IInferenceTransport
{
    // Caps cached channels. They share one handler, so a stale endpoint's channel costs only its own memory.
    private const int MaxChannels = 256;

    private readonly ConcurrentDictionary<Uri, GrpcChannel> _channels = new();
    private readonly OrleansMlClientOptions _options;
    private readonly HttpMessageHandler _handler;

    public GrpcInferenceTransport(OrleansMlClientOptions options)
    {
        _options = options;
        _handler = options.MessageHandler
            ?? options.NewHandler(System.Net.DecompressionMethods.None);
        Http = new HttpMessageInvoker(_handler, disposeHandler: options.MessageHandler is null);
    }

    public string Name => "grpc";

    /// <summary>The HTTP invoker.</summary>
    public HttpMessageInvoker Http { get; }

    public async Task<InferenceResponse> InferAsync(
        Uri endpoint,
        ResilientCall call,
        CancellationToken cancellationToken
    )
    {
        var message = GrpcMessages.Of(
            call.Model,
            call.Options.Reference,
            call.Request!,
            call.AttemptMicroseconds
        );
        try
        {
            return GrpcMessages.Read(
                await Client(endpoint)
                    .ModelInferAsync(
                        message,
                        Options(call.Options, call.AttemptTimeout, cancellationToken)
                    )
            );
        }
        catch (RpcException e)
        {
            throw GrpcFailure.Of(e);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw Late(e);
        }
        catch (FormatException e)
        {
            throw Unexpected(e);
        }
    }

    public async Task<ModelDescription> DescribeAsync(
        Uri endpoint,
        ResilientCall call,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var response = await Client(endpoint)
                .ModelMetadataAsync(
                    new ModelMetadataRequest
                    {
                        Name = call.Model,
                        Version = call.Options.Reference ?? "",
                    },
                    Options(call.Options, call.AttemptTimeout, cancellationToken)
                );
            return new ModelDescription
            {
                Model = response.Name,
                Version = int.Parse(response.Versions[0], CultureInfo.InvariantCulture),
                Inputs = [.. response.Inputs.Select(Describe)],
                Outputs = [.. response.Outputs.Select(Describe)],
            };
        }
        catch (RpcException e)
        {
            throw GrpcFailure.Of(e);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw Late(e);
        }
        catch (Exception e) when (e is FormatException or ArgumentOutOfRangeException)
        {
            throw Unexpected(e);
        }
    }

    /// <summary>Opens a stream of requests and responses.</summary>
    public AsyncDuplexStreamingCall<ModelInferRequest, ModelStreamInferResponse> Open(
        Uri endpoint,
        InferenceCallOptions options,
        CancellationToken cancellationToken
    ) => Client(endpoint).ModelStreamInfer(Options(options, options.Timeout, cancellationToken));

    public void Dispose()
    {
        foreach (var channel in _channels.Values)
            channel.Dispose();
        Http.Dispose();
    }

    public static OrleansMlException Unexpected(Exception e) =>
        new(
            null,
            OrleansMlErrorCodes.UnexpectedAnswer,
            $"not a valid Open Inference Protocol response: {e.Message}",
            innerException: e
        );

    // gRPC's clock may run ahead of the one that times the attempt.
    private static OrleansMlException Late(OperationCanceledException e) =>
        new(null, OrleansMlErrorCodes.Timeout, "no response before the deadline", innerException: e)
        {
            Failure = CallFailure.Lost,
        };

    private GRPCInferenceService.GRPCInferenceServiceClient Client(Uri endpoint)
    {
        if (!_channels.TryGetValue(endpoint, out var channel))
        {
            foreach (var known in _channels.Keys.Skip(MaxChannels - 1))
                _channels.TryRemove(known, out _);
            channel = _channels.GetOrAdd(endpoint, Connect);
        }
        return new GRPCInferenceService.GRPCInferenceServiceClient(channel);
    }

    private GrpcChannel Connect(Uri endpoint) =>
        GrpcChannel.ForAddress(
            endpoint,
            new GrpcChannelOptions
            {
                HttpHandler = _handler,
                DisposeHttpClient = false,
                MaxReceiveMessageSize = (int)_options.MaxResponseBytes,
                MaxSendMessageSize = null,
                ThrowOperationCanceledOnCancellation = true,
                LoggerFactory = _options.LoggerFactory,
            }
        );

    private CallOptions Options(
        InferenceCallOptions options,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    )
    {
        Metadata? headers = null;
        if (!string.IsNullOrEmpty(_options.ApiKey))
            (headers ??= []).Add("authorization", $"Bearer {_options.ApiKey}");
        if (options.Key is { } key)
            (headers ??= []).Add("x-request-key", key);
        return new CallOptions(
            headers,
            timeout is { } limit ? _options.TimeProvider.GetUtcNow().UtcDateTime + limit : null,
            cancellationToken
        );
    }

    private static TensorSignature Describe(ModelMetadataResponse.Types.TensorMetadata tensor) =>
        new()
        {
            Name = tensor.Name,
            Datatype = tensor.Datatype,
            Shape = [.. tensor.Shape],
        };
}
