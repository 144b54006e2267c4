using Microsoft.AspNetCore.Http;
using OrleansMl.Sockets;

namespace OrleansMl.Gateway.Tests.Sockets;

public sealed class SharedMachineTests
{
    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 2)]
    [InlineData(9, 1)]
    public async Task New_connections_go_only_to_this_processs_fraction_of_the_threads(
        int sharers,
        int threads
    )
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The transport is Linux's.");
        await using var server = await EpollServer.StartAsync(
            context =>
                context.Response.WriteAsync(
                    Thread.CurrentThread.Name!,
                    TestContext.Current.CancellationToken
                ),
            new EpollSettings { Threads = 4, Sharers = () => sharers }
        );
        var seen = new HashSet<string>();
        for (var i = 0; i < 8; i++)
        {
            using var http = new HttpClient();
            // The first may be read on the thread that accepted the connection.
            for (var request = 0; request < 5; request++)
            {
                seen.Add(
                    await http.GetStringAsync(server.Url, TestContext.Current.CancellationToken)
                );
            }
        }
        seen.RemoveWhere(static thread => !thread.StartsWith("sockets-", StringComparison.Ordinal));
        Assert.Equal(threads, seen.Count);
    }
}
