using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Membership;

/// <summary>Monitors links and fences dead silos for as long as this silo can have grains.</summary>
internal sealed class LinkLifecycle(Lazy<LinkMonitor> monitor, Lazy<DeadSiloFencing> fencing)
    : ILifecycleParticipant<ISiloLifecycle>,
        IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(
            nameof(LinkLifecycle),
            ServiceLifecycleStage.BecomeActive - 1,
            StartAsync,
            StopAsync
        );

    public void Dispose() => _stop.Dispose();

    private Task StartAsync(CancellationToken cancellationToken)
    {
        var stop = _stop.Token;
        _running = Task.WhenAll(
            Task.Run(() => monitor.Value.RunAsync(stop), stop),
            Task.Run(() => fencing.Value.RunAsync(stop), stop)
        );
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _running
            .WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
