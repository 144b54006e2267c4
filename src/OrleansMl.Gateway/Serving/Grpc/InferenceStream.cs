using System.Threading.Channels;
using Grpc.Core;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Grpc.Protocol;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>
/// Handles one ModelStreamInfer call. Requests run concurrently up to a limit, at which reading pauses for backpressure. Responses are sent in
/// request order, each with its own error. Requests of one sequence run serially.
/// </summary>
internal sealed class InferenceStream(
    GrpcInference inference,
    GrpcErrors errors,
    Authenticator authenticator,
    int limit,
    ServerCallContext call
)
{
    private readonly Channel<
        Task<(ModelStreamInferResponse Message, InferenceResponse? Response)>
    > _responses = Channel.CreateUnbounded<
        Task<(ModelStreamInferResponse Message, InferenceResponse? Response)>
    >(new UnboundedChannelOptions { SingleReader = true, SingleWriter = true });

    // The last pending request of each sequence.
    private readonly Dictionary<string, Task> _sequences = [];

    public async Task RunAsync(
        IAsyncStreamReader<ModelInferRequest> requests,
        IServerStreamWriter<ModelStreamInferResponse> responses
    )
    {
        using var free = new SemaphoreSlim(limit);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken);
        var reading = ReadAsync(requests, free, stop.Token);
        try
        {
            await foreach (var answer in _responses.Reader.ReadAllAsync(call.CancellationToken))
            {
                var (message, response) = await answer;
                await responses.WriteAsync(message, call.CancellationToken);
                response?.Release();
                free.Release();
            }
        }
        finally
        {
            // Stop reading requests once the client stops accepting responses.
            await stop.CancelAsync();
            await reading;
            // In-flight requests still use the call's context, which the server reuses after this call ends.
            while (_responses.Reader.TryRead(out var answer))
                (await answer).Response?.Release();
        }
    }

    private async Task ReadAsync(
        IAsyncStreamReader<ModelInferRequest> requests,
        SemaphoreSlim free,
        CancellationToken cancellationToken
    )
    {
        Exception? failure = null;
        try
        {
            while (true)
            {
                await free.WaitAsync(cancellationToken);
                if (!await requests.MoveNext(cancellationToken))
                    break;
                await _responses.Writer.WriteAsync(Begin(requests.Current), cancellationToken);
            }
        }
        catch (Exception error)
        {
            // The writer fails the call with this error after sending the earlier responses.
            failure = error;
        }
        _responses.Writer.Complete(failure);
    }

    private Task<(ModelStreamInferResponse Message, InferenceResponse? Response)> Begin(
        ModelInferRequest request
    )
    {
        if (
            !request.Parameters.TryGetValue("sequence_id", out var id)
            || id.ToString() is not { Length: > 0 } sequence
        )
            return HandleAsync(request, Task.CompletedTask);
        foreach (var (ended, _) in _sequences.Where(entry => entry.Value.IsCompleted).ToList())
            _sequences.Remove(ended);
        var response = HandleAsync(
            request,
            _sequences.GetValueOrDefault(sequence, Task.CompletedTask)
        );
        _sequences[sequence] = response;
        return response;
    }

    private async Task<(ModelStreamInferResponse Message, InferenceResponse? Response)> HandleAsync(
        ModelInferRequest request,
        Task before
    )
    {
        // Never throws: a request's error is part of its response.
        await before;
        try
        {
            // Reject a key that was revoked, or a token that expired, since the stream began.
            if (authenticator.Authenticate(call.GetHttpContext(), out var token) is null)
                await authenticator.ValidateAsync(token!, call.CancellationToken);
            await inference.ChargeMessageAsync(call);
            var (message, response) = await inference.InferAsync(request, call);
            return (new ModelStreamInferResponse { InferResponse = message }, response);
        }
        catch (Exception error)
        {
            return (
                new ModelStreamInferResponse
                {
                    ErrorMessage = errors.Describe(error, call).Status.Detail,
                    InferResponse = new ModelInferResponse
                    {
                        Id = request.Id,
                        ModelName = request.ModelName,
                        ModelVersion = request.ModelVersion,
                    },
                },
                null
            );
        }
    }
}
