using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Operations;
using OrleansMl.Sockets;

namespace OrleansMl.Gateway.Tests.Sockets;

/// <summary>Two requests arrive while their thread handles a third, so one poll returns both.</summary>
public sealed class SocketTimesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_request_has_its_arrival_time_however_late_it_is_read()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The transport is Linux's.");
        var arrivals = new ConcurrentQueue<long>();
        var isNoted = false;

        await RunAsync(
            (context, _) =>
            {
                var now = Stopwatch.GetTimestamp();
                var ago = context.Features.Get<ISocketTimes>()!.SinceArrival;
                arrivals.Enqueue(now - (long)(ago.TotalSeconds * Stopwatch.Frequency));
            },
            sent =>
            {
                isNoted = arrivals.All(arrival => arrival <= sent);
                arrivals.Clear();
                // Kernel timestamping starts shortly after the first socket enables it.
                return isNoted;
            }
        );

        Assert.True(isNoted);
    }

    [Fact]
    public async Task A_callback_after_a_response_runs_once_it_is_sent_even_among_other_responses()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The transport is Linux's.");
        var isSent = new BlockingCollection<bool>();

        await RunAsync(
            (context, client) =>
            {
                var times = context.Features.Get<ISocketTimes>()!;
                context.Response.OnCompleted(() =>
                {
                    times.AfterSending(
                        _ => isSent.Add(client.Available > 0, CancellationToken.None),
                        null
                    );
                    return Task.CompletedTask;
                });
            },
            _ =>
            {
                Assert.True(isSent.Take(Token));
                Assert.True(isSent.Take(Token));
                return true;
            }
        );
    }

    // Repeats until 'end' returns true. It gets the send time and runs before the responses are read.
    private static async Task RunAsync(Action<HttpContext, Socket> handle, Func<long, bool> end)
    {
        using var sent = new ManualResetEventSlim(initialState: true);
        var clients = new Socket[3];
        await using var server = await EpollServer.StartAsync(
            context =>
            {
                var client = context.Request.Path.Value![1] - '0';
                if (client == 0)
                    sent.Wait(Token);
                else if (!context.Request.Query.ContainsKey("first"))
                    handle(context, clients[client]);
                return Task.CompletedTask;
            },
            new EpollSettings { Threads = 1 }
        );
        for (var i = 0; i < clients.Length; i++)
        {
            clients[i] = await server.ConnectAsync();
            // A connection's first request may still be on the thread that began it.
            await SendAsync(clients[i], $"{i}?first");
            await ReadAsync(clients[i]);
        }
        var isEnough = false;
        for (var round = 0; round < 10_000 && !isEnough; round++)
        {
            sent.Reset();
            for (var i = 0; i < clients.Length; i++)
                await SendAsync(clients[i], $"{i}");
            var at = Stopwatch.GetTimestamp();
            sent.Set();
            await ReadAsync(clients[0]);
            foreach (var client in clients[1..])
                client.Poll(-1, SelectMode.SelectRead);
            isEnough = end(at);
            foreach (var client in clients[1..])
                await ReadAsync(client);
        }
        foreach (var client in clients)
            client.Dispose();
    }

    private static async Task SendAsync(Socket client, string path) =>
        await client.SendAsync(
            Encoding.ASCII.GetBytes($"GET /{path} HTTP/1.1\r\nHost: a\r\n\r\n"),
            Token
        );

    // No answer has a body.
    private static async Task ReadAsync(Socket client)
    {
        var buffer = new byte[4096];
        var text = "";
        while (!text.EndsWith("\r\n\r\n", StringComparison.Ordinal))
            text += Encoding.ASCII.GetString(buffer, 0, await client.ReceiveAsync(buffer, Token));
    }
}
