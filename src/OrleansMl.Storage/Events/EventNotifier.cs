using Microsoft.Extensions.Logging;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>
/// Wakes a topic's consumers after a commit: this silo's at once, and the others' in the background. Within the transaction, a notification
/// would hold a server-wide lock through the flush to disk. Consumers also poll, so one that is lost only delays them. Thread-safe.
/// </summary>
internal sealed partial class EventNotifier(
    Database database,
    EventSignals signals,
    ILogger<EventNotifier> logger
)
{
    // Each notification wakes every silo, so the commits of a busy one share them.
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(25);

    private readonly Lock _lock = new();
    private readonly HashSet<string> _pending = [];
    private bool _isSending;

    /// <inheritdoc cref="EventSignals.Raise(string, IReadOnlyList{LoggedEvent})"/>
    public void Notify(string topic, IReadOnlyList<LoggedEvent>? committed = null)
    {
        signals.Raise(topic, committed);
        lock (_lock)
        {
            _pending.Add(topic);
            if (_isSending)
                return;
            _isSending = true;
        }
        ThreadPool.UnsafeQueueUserWorkItem(self => _ = self.SendAsync(), this, preferLocal: false);
    }

    private async Task SendAsync()
    {
        while (Take() is { Length: > 0 } topics)
        {
            try
            {
                await database.NotifyAsync(topics, CancellationToken.None);
            }
            catch (Exception e)
            {
                LogLost(e);
            }
            await Task.Delay(Spacing, TimeProvider.System);
        }
    }

    private string[] Take()
    {
        lock (_lock)
        {
            string[] topics = [.. _pending];
            _pending.Clear();
            _isSending = topics.Length > 0;
            return topics;
        }
    }

    [LoggerMessage(
        EventId = 4207,
        Level = LogLevel.Debug,
        Message = "Other silos were not notified of new events, and will find them by polling"
    )]
    private partial void LogLost(Exception exception);
}
