using System.Diagnostics;
using System.Net;

namespace OrleansMl.Benchmarks.Events;

/// <summary>A NATS server with default settings, and a stream in files that deduplicates by ID.</summary>
internal sealed class JetStreamPeer(
    Process server,
    DirectoryInfo folder,
    IPEndPoint address,
    string version
) : IAsyncDisposable
{
    public const string Program = "nats-server";
    private const string Listening = "Listening for client connections on ";

    public string Title => $"JetStream {version} (default fsync: periodic, after acknowledging)";

    public static async Task<JetStreamPeer> StartAsync(CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("oml-bench-nats-");
        string[] arguments = ["-a", "127.0.0.1", "-p", "-1", "-js", "-sd", folder.FullName];
        var server = Process.Start(
            new ProcessStartInfo(Program, arguments)
            {
                UseShellExecute = false,
                RedirectStandardError = true,
            }
        )!;
        var version = "";
        while (await server.StandardError.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Split("Version:") is [_, var number])
                version = number.Trim();
            if (line.Split(Listening) is not [_, var address])
                continue;

            // A full pipe would block the server.
            _ = server.StandardError.BaseStream.CopyToAsync(Stream.Null, CancellationToken.None);
            return new JetStreamPeer(server, folder, IPEndPoint.Parse(address), version);
        }
        throw new InvalidOperationException($"{Program} ended before it listened.");
    }

    public async Task<EventCost> MeasureAsync(
        EventLoad load,
        int requests,
        CancellationToken cancellationToken
    )
    {
        List<JetStreamCaller> callers =
        [
            .. Enumerable.Range(0, load.Callers).Select(_ => new JetStreamCaller(address)),
        ];
        await callers[0]
            .SendAsync(
                $"$JS.API.STREAM.CREATE.{load.Name}",
                [$"{{\"name\":\"{load.Name}\",\"storage\":\"file\"}}"],
                cancellationToken
            );
        server.Refresh();
        var before = server.TotalProcessorTime;
        var started = TimeProvider.System.GetTimestamp();

        // JetStream has no batches, so their events are sent without waiting.
        await load.RunAsync(requests, (caller, events) =>
            callers[caller]
                .SendAsync(load.Name, [.. events.Select(e => $"{e.Data}")], cancellationToken)
        );
        callers.ForEach(caller => caller.Dispose());

        server.Refresh();
        return new EventCost(
            requests * load.BatchSize,
            TimeProvider.System.GetElapsedTime(started).TotalSeconds,
            (server.TotalProcessorTime - before).TotalSeconds,
            DatabaseSeconds: 0
        );
    }

    public async ValueTask DisposeAsync()
    {
        server.Kill();
        await server.WaitForExitAsync();
        server.Dispose();
        folder.Delete(recursive: true);
    }
}
