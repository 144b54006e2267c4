using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Gateway.Serving;

/// <summary>Measures prediction latency as callers see it: from the request's arrival on the network, before any queueing, until the response is sent.</summary>
internal sealed class ServingTimeMiddleware
{
    private readonly RequestDelegate _next;
    private readonly PredictionMetrics _metrics;
    private readonly Func<object, Task> _completed;
    private readonly Action<object?> _sent;

    public ServingTimeMiddleware(RequestDelegate next, PredictionMetrics metrics)
    {
        _next = next;
        _metrics = metrics;
        _completed = call => Complete((ServedCall)call);
        _sent = call => _metrics.Record((ServedCall)call!);
    }

    public Task InvokeAsync(HttpContext context)
    {
        if (
            _metrics.IsOn
            && context.RoutedEndpoint()?.Metadata.GetMetadata<ServedCall>() is not null
        )
        {
            var socket = context.Feature<ISocketTimes>();
            var call = new ServedCall(_metrics.Start(socket?.SinceArrival ?? default), socket);
            context.SetFeature(call);
            // The server flushes the response after the middleware pipeline returns.
            context.Response.OnCompleted(_completed, call);
        }
        return _next(context);
    }

    private Task Complete(ServedCall call)
    {
        if (call.Socket is { } socket)
            socket.AfterSending(_sent, call);
        else
            _sent(call);
        return Task.CompletedTask;
    }
}
