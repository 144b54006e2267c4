using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Moves requests from a <see cref="RequestThread"/> to the thread pool, except those for a <see cref="QuickEndpoint"/>. Requests from the
/// framework's sockets are already on the pool.
/// </summary>
internal sealed class PoolMiddleware(RequestDelegate next)
{
    private readonly Func<HttpContext, Task> _next = context => next(context);

    public Task InvokeAsync(HttpContext context) =>
        context.RoutedEndpoint()?.Metadata.GetMetadata<QuickEndpoint>() is not null
        || context.Feature<ISocketTimes>() is null
            ? next(context)
            : PoolContext.RunAsync(_next, context);
}
