using System.Net;
using System.Net.Sockets;
using System.Text;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Events;

/// <summary>One connection that sends requests in NATS' text protocol, each with a new message ID.</summary>
internal sealed class JetStreamCaller : IDisposable
{
    private readonly TcpClient _client = new() { NoDelay = true };
    private readonly string _inbox = $"inbox.{Guid.NewGuid():N}";
    private readonly StreamReader _reader;

    public JetStreamCaller(IPEndPoint server)
    {
        _client.Connect(server);
        _reader = new StreamReader(_client.GetStream());
        var hello = $"CONNECT {{\"verbose\":false,\"headers\":true}}\r\nSUB {_inbox} 1\r\n";
        _client.GetStream().Write(Encoding.ASCII.GetBytes(hello));
    }

    /// <summary>Sends ASCII payloads at once, and waits for all acknowledgments.</summary>
    public async Task SendAsync(string subject, string[] payloads, CancellationToken token)
    {
        var messages = string.Concat(payloads.Select(payload => Format(subject, payload)));
        await _client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(messages), token);

        for (var acknowledged = 0; acknowledged < payloads.Length; )
        {
            var line = await _reader.ReadLineAsync(token);
            if (line is null or ['-', ..] || line.Contains("\"error\"", StringComparison.Ordinal))
                throw new InvalidOperationException($"Expected an acknowledgment, got '{line}'.");
            if (line.StartsWith('{'))
                acknowledged++;
        }
    }

    public void Dispose()
    {
        _reader.Dispose();
        _client.Dispose();
    }

    private string Format(string subject, string payload)
    {
        var headers = $"NATS/1.0\r\nNats-Msg-Id: {CommandId.New(TimeProvider.System)}\r\n\r\n";
        return $"HPUB {subject} {_inbox} {headers.Length} {headers.Length + payload.Length}\r\n{headers}{payload}\r\n";
    }
}
