using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Events;

/// <summary>
/// Runs the cluster's built-in consumer groups on this silo: renews leases, balances partitions with other silos, and keeps one
/// <see cref="IPartitionConsumer"/> per lease. While nothing changes, the number of its statements does not depend on the number of groups.
/// </summary>
internal sealed partial class EventConsumers : BackgroundService, IDatabaseCache
{
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<PartitionLease, Running> _running = new();
    private readonly IEventHandler[] _handlers;
    private readonly IPartitionConsumers[] _stateful;
    private readonly EventConsumerServices _services;
    private readonly GroupLeases _leases;
    private readonly SemaphoreSlim _gate;
    private readonly string _member;
    private readonly ILogger _logger;
    private bool _failing;

    public EventConsumers(
        IConsumerGroups groups,
        IEnumerable<IEventHandler> handlers,
        EventSignals signals,
        ILocalSiloDetails silo,
        IOptions<EventConsumerOptions> options,
        TimeProvider time,
        ILogger<EventConsumers> logger,
        IEnumerable<IPartitionConsumers> stateful
    )
    {
        _stateful = [.. stateful];
        _handlers = [.. handlers];
        _gate = new SemaphoreSlim(options.Value.MaxConcurrentBatches);
        _services = new EventConsumerServices(groups, signals, _gate, options.Value, time, logger);
        _member = MemberOf(silo.Name, silo.SiloAddress);
        _leases = new GroupLeases(groups, _member, options.Value, time);
        _logger = logger;
    }

    /// <summary>Returns a silo's name in leases. The generation distinguishes it from its predecessor with the same name.</summary>
    public static string MemberOf(string name, SiloAddress silo) => $"{name}/{silo.Generation}";

    public override void Dispose()
    {
        _gate.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.WhenAll(
            KeepLeasesAsync(stoppingToken),
            _services.Time.RepeatAsync(_services.Options.PollPeriod, PollAsync, stoppingToken)
        );
        await LeaveAsync();
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        // The next refresh starts new consumers, which read their positions and state again.
        foreach (var lease in _running.Keys)
            Remove(lease);
    }

    private async Task KeepLeasesAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (!stoppingToken.IsCancellationRequested)
            {
                var signal = _services.Signals.NextAsync(EventSignals.Groups);
                if (await RefreshAsync(stoppingToken))
                    await TimedWait.ForAsync(
                        signal,
                        _services.Options.RenewPeriod,
                        _services.Time,
                        stoppingToken
                    );
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            LogStopping();
        }
    }

    /// <summary>Returns false if it must run again at once, because some groups are still to be rebalanced.</summary>
    private async Task<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            var handled =
                new Dictionary<GroupId, (ConsumerGroupSnapshot Group, IEventHandler? Handler)>();
            foreach (var group in await _services.Groups.ListAsync(null, cancellationToken))
            {
                var handler = Array.Find(_handlers, candidate => candidate.Handles(group));
                if (handler is not null || _stateful.Any(each => each.Handles(group)))
                    handled.Add(GroupLeases.IdOf(group), (group, handler));
            }

            var (leases, isComplete) = await _leases.RefreshAsync(
                [.. handled.Values.Select(each => each.Group)],
                cancellationToken
            );
            Reconcile(
                leases.ToDictionary(lease => lease, lease => handled[lease.Group]),
                cancellationToken
            );
            _failing = false;
            return isComplete;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Consumers keep running; each commit validates the lease.
            if (!_failing)
                LogFailed(e);
            _failing = true;
            return true;
        }
    }

    /// <summary>Wakes the consumers that have missed a notification.</summary>
    private async Task PollAsync(CancellationToken cancellationToken)
    {
        if (_running.IsEmpty)
            return;

        try
        {
            foreach (
                var lease in await _services.Groups.ListPendingAsync(_member, cancellationToken)
            )
                _running.GetValueOrDefault(lease)?.Consumer.Wake();
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            LogPollFailed(e);
        }
    }

    private void Reconcile(
        Dictionary<PartitionLease, (ConsumerGroupSnapshot Group, IEventHandler? Handler)> wanted,
        CancellationToken cancellationToken
    )
    {
        foreach (var (lease, running) in _running)
        {
            // A group that was deleted and created again repeats the revisions and fencing tokens.
            var isCurrent =
                wanted.TryGetValue(lease, out var now)
                && (now.Group.CreatedAt, now.Group.Revision) == running.Revision;
            if (isCurrent && !running.Work.IsCompleted)
                continue;
            Remove(lease);
        }
        foreach (var (lease, (group, handler)) in wanted)
        {
            if (_running.ContainsKey(lease))
                continue;
            var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var consumer = handler is null
                ? _stateful.First(each => each.Handles(group)).Create(lease, group)
                : new PartitionConsumer(lease, group, handler, _services);
            var work = Task.Run(() => consumer.RunAsync(stop.Token), CancellationToken.None);
            _running[lease] = new Running((group.CreatedAt, group.Revision), consumer, stop, work);
        }
    }

    private void Remove(PartitionLease lease)
    {
        // Not awaited: a hung call would let the other leases expire. Late commits are rejected.
        if (_running.TryRemove(lease, out var running))
            _ = StopAsync(running);
    }

    // Releases this silo's partitions immediately, instead of at lease expiry.
    private async Task LeaveAsync()
    {
        await Task.WhenAll(_running.Values.Select(StopAsync));
        using var limit = new CancellationTokenSource(LeaveTimeout, _services.Time);
        try
        {
            foreach (var group in _running.Keys.Select(lease => lease.Group).Distinct().ToList())
                await _services.Groups.LeaveAsync(group, _member, limit.Token);
        }
        catch (Exception e)
        {
            LogLeaveFailed(e.Message);
        }
        _running.Clear();
    }

    private static async Task StopAsync(Running running)
    {
        await running.Stop.CancelAsync();
        await running.Work;
        running.Stop.Dispose();
    }

    private sealed record Running(
        (DateTimeOffset CreatedAt, long Number) Revision,
        IPartitionConsumer Consumer,
        CancellationTokenSource Stop,
        Task Work
    );

    [LoggerMessage(LogLevel.Warning, "Consumer group leases could not be renewed; will retry.")]
    private partial void LogFailed(Exception error);

    [LoggerMessage(
        LogLevel.Warning,
        "Consumer group leases could not be released and will expire: {Error}"
    )]
    private partial void LogLeaveFailed(string error);

    [LoggerMessage(LogLevel.Warning, "Polling for new events failed; will retry.")]
    private partial void LogPollFailed(Exception error);

    [LoggerMessage(LogLevel.Debug, "Event consumption is stopping.")]
    private partial void LogStopping();
}
