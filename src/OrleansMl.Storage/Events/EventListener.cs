using System.Data.Common;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Listens for database notifications of other silos' appends. Consumers fall back to polling while it is disconnected.</summary>
internal sealed partial class EventListener(
    Database database,
    EventSignals signals,
    TimeProvider time,
    ILogger<EventListener> logger
) : BackgroundService
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                // Wake all consumers once listening starts, to cover missed notifications.
                await database.ListenAsync(signals.RaiseAll, signals.Raise, stoppingToken);
                return;
            }
            catch (NotSupportedException e)
            {
                LogUnheard(e.Message);
                return;
            }
            catch (Exception e) when (e is DbException or SocketException or IOException)
            {
                LogBroken(PostgreSqlLogin.Describe(e));
                await Task.Delay(RetryAfter, time, stoppingToken);
            }
        }
    }

    [LoggerMessage(
        EventId = 4203,
        Level = LogLevel.Warning,
        Message = "Cannot receive event notifications; consumers will poll until the connection is restored: {Reason}"
    )]
    private partial void LogBroken(string reason);

    [LoggerMessage(
        EventId = 4206,
        Level = LogLevel.Warning,
        Message = "{Reason} Until then, events from other silos are found by polling at the interval OrleansMl:Events:PollPeriod."
    )]
    private partial void LogUnheard(string reason);
}
