using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Logs each link that breaks or recovers, and records it in a gauge.</summary>
internal sealed partial class LinkTelemetry(ClusterLinks links, ILogger<LinkTelemetry> logger)
    : IHostedService
{
    private List<BrokenLink> _recorded = [];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        links.Updated += Record;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        links.Updated -= Record;
        return Task.CompletedTask;
    }

    private void Record(object? sender, EventArgs update)
    {
        if (_recorded.Count == 0 && links.Status is { Broken: [], Evictions: [] })
            return;

        List<BrokenLink> current = [.. links.Status.Broken, .. links.Status.Evictions];
        foreach (var link in _recorded.ExceptBy(current.Select(EndsOf), EndsOf))
        {
            LogRecovered(link.Silo, EndsOf(link).Peer);
            Record(link, 0);
        }
        foreach (var link in current.Except(_recorded))
        {
            LogBroken(link.Description);
            Record(link, 1);
        }
        _recorded = current;
    }

    private static (string Silo, string Peer) EndsOf(BrokenLink link) =>
        (link.Silo, link.Peer ?? "database");

    private static void Record(BrokenLink link, int value) =>
        SiloTelemetry.LinkBroken.Record(
            value,
            new KeyValuePair<string, object?>("silo", link.Silo),
            new KeyValuePair<string, object?>("peer", EndsOf(link).Peer)
        );

    [LoggerMessage(LogLevel.Warning, "{Description}")]
    private partial void LogBroken(string description);

    [LoggerMessage(LogLevel.Information, "The link from {Silo} to {Peer} is no longer reported")]
    private partial void LogRecovered(string silo, string peer);
}
