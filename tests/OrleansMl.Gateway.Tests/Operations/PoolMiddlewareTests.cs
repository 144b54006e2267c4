using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>Which requests leave the thread that read them.</summary>
public sealed class PoolMiddlewareTests
{
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task Only_slow_requests_of_socket_threads_go_to_the_pool(
        bool isSocketThread,
        bool isQuick,
        bool moves
    )
    {
        var context = new DefaultHttpContext();
        if (isSocketThread)
            context.Features.Set<ISocketTimes>(new Times());
        if (isQuick)
            context.SetEndpoint(new Endpoint(null, new(QuickEndpoint.Metadata), "quick"));
        SynchronizationContext? under = null;

        await new PoolMiddleware(_ =>
        {
            under = SynchronizationContext.Current;
            return Task.CompletedTask;
        }).InvokeAsync(context);

        Assert.Equal(moves, under is PoolContext);
    }

    private sealed class Times : ISocketTimes
    {
        public TimeSpan SinceArrival => default;

        public long SentAt => 0;

        public void AfterSending(Action<object?> action, object? state) => action(state);
    }
}
