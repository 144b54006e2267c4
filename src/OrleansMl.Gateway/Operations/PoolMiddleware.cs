using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Moves requests that came on a <see cref="RequestThread"/> to the thread pool, but those whose endpoint says that it is quick
/// (<see cref="QuickEndpoint"/>). What came on the framework's sockets is there already and goes straight on.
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
