using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.History;
using OrleansMl.Core.History;

namespace OrleansMl.Services.History;

/// <summary>Samples this silo's metrics at the multiples of the sample period, and stores them.</summary>
public sealed partial class HistorySampler(
    HistoryRecorder recorder,
    RequestSamples requests,
    IEnumerable<IHistorySource> sources,
    IOptions<HistoryOptions> options,
    TimeProvider time,
    ILogger<HistorySampler> logger
) : BackgroundService
{
    private static readonly TimeSpan SourceTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _measuring = new(1);
    private DateTimeOffset _sampledAt = time.GetUtcNow();

    /// <summary>Samples and stores everything now.</summary>
    public async Task SampleAsync(CancellationToken cancellationToken)
    {
        var (from, to) = CollectRequests(isPeriodic: true);
        await MeasureAndStoreAsync(from, to, cancellationToken);
    }

    /// <summary>Stores the requests since the last sample. A silo that served none writes nothing.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);

        CollectRequests(isPeriodic: false);
        using var timeout = new CancellationTokenSource(StopTimeout, time);
        await TryAsync(
            () => recorder.FlushAsync(timeout.Token).WaitAsync(timeout.Token),
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        _measuring.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!options.Value.Enabled)
            return;

        var storing = Task.CompletedTask;
        while (true)
        {
            await Task.Delay(UntilNextSample(), time, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stoppingToken.IsCancellationRequested)
                return;

            // While the database is unavailable, requests are still collected on time, so they end up in the right steps.
            var (from, to) = CollectRequests(isPeriodic: true);
            if (storing.IsCompleted)
                storing = TryAsync(
                    () => MeasureAndStoreAsync(from, to, stoppingToken),
                    stoppingToken
                );
        }
    }

    private TimeSpan UntilNextSample()
    {
        var period = options.Value.SamplePeriod;
        var wait = period - TimeSpan.FromTicks(time.GetUtcNow().UtcTicks % period.Ticks);

        // A timer can fire just before its boundary, which must not be sampled twice.
        return wait < period / 4 ? wait + period : wait;
    }

    private (DateTimeOffset From, DateTimeOffset To) CollectRequests(bool isPeriodic)
    {
        lock (_gate)
        {
            // The clock may have jumped since the previous sample.
            var to = time.GetUtcNow();
            var longest = 2 * options.Value.SamplePeriod;
            var from =
                to - TimeSpan.FromTicks(Math.Clamp((to - _sampledAt).Ticks, 0, longest.Ticks));
            _sampledAt = to;

            var samples = requests.Collect(from, to);
            if (isPeriodic || samples.Count > 0)
                recorder.Add(
                    new HistorySample(
                        HistoryScope.Cluster,
                        HistorySubject.Uptime.Name,
                        from,
                        to,
                        new()
                    )
                );
            foreach (var sample in samples)
                recorder.Add(sample);
            return (from, to);
        }
    }

    private async Task MeasureAndStoreAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancellationToken
    )
    {
        await _measuring.WaitAsync(cancellationToken);
        try
        {
            foreach (var source in sources)
                await TryAsync(
                    () => MeasureAsync(source, from, to, cancellationToken),
                    cancellationToken
                );
        }
        finally
        {
            _measuring.Release();
        }

        await recorder.FlushAsync(cancellationToken);
    }

    private async Task MeasureAsync(
        IHistorySource source,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(SourceTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            cancellationToken
        );
        foreach (var sample in await source.SampleAsync(from, to, either.Token))
            recorder.Add(sample);
    }

    private async Task TryAsync(Func<Task> work, CancellationToken stop)
    {
        try
        {
            await work();
        }
        catch (Exception error)
        {
            if (!stop.IsCancellationRequested)
                LogFailed(error);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "The history of metrics could not be sampled or stored; trying again with the next sample."
    )]
    private partial void LogFailed(Exception error);
}
