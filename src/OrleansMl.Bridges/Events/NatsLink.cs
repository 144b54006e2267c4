using NATS.Client.Core;
using NATS.Client.JetStream;

namespace OrleansMl.Bridges.Events;

/// <summary>The NATS connection shared by all bridges. Reconnects automatically.</summary>
internal sealed class NatsLink : IAsyncDisposable
{
    private readonly NatsConnection _connection;

    public NatsLink(NatsOptions options)
    {
        _connection = new NatsConnection(
            NatsOpts.Default with
            {
                Url = options.Url,
                Name = "orleansml",
                AuthOpts = NatsAuthOpts.Default with
                {
                    CredsFile = NullIfEmpty(options.CredentialsFile),
                    Username = NullIfEmpty(options.Username),
                    Password = NullIfEmpty(options.Password),
                },
                MaxReconnectRetry = -1,
            }
        );
        JetStream = new NatsJSContext(_connection);
    }

    public NatsJSContext JetStream { get; }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;
}
