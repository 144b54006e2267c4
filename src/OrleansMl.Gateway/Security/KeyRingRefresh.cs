using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Security;

namespace OrleansMl.Gateway.Security;

/// <summary>Reads the API keys at startup and periodically, in addition to the push on each change.</summary>
internal sealed partial class KeyRingRefresh(
    IGrainFactory grains,
    KeyRing ring,
    TimeProvider time,
    IOptions<KeyRingOptions> options,
    IOptions<SecurityOptions> security,
    ILogger<KeyRingRefresh> logger
) : BackgroundService, IDatabaseCache
{
    // The silo is not ready without the keys, so a failure is retried soon.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StartupWait = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _firstAttempt = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private volatile PeriodicTimer? _timer;
    private bool _hasWarned;
    private bool _isFailing;

    /// <summary>Normally returns with the keys loaded, so that the first request finds them.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await base.StartAsync(cancellationToken);

        // Startup takes real time even where the silo's clock is simulated.
        await TimedWait.ForAsync(
            _firstAttempt.Task,
            StartupWait,
            TimeProvider.System,
            cancellationToken
        );
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var period = TimeSpan.FromSeconds(options.Value.RefreshSeconds);
        using var timer = new PeriodicTimer(period, time);
        _timer = timer;
        try
        {
            do
            {
                await RefreshAsync(stoppingToken);
                _firstAttempt.TrySetResult();

                var next = _isFailing && RetryDelay < period ? RetryDelay : period;
                if (timer.Period != next)
                    timer.Period = next;
            } while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            LogStopped();
        }
        finally
        {
            _timer = null;
        }
    }

    /// <summary>Refreshes once, and logs the first of consecutive failures.</summary>
    internal async Task RefreshAsync(CancellationToken cancellationToken)
    {
        // Measure the keys' age from the start of the request.
        var requestedAt = time.GetTimestamp();
        try
        {
            var stored = await grains
                .GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key)
                .GetAsync(cancellationToken);
            ring.Apply(stored, requestedAt);
            _isFailing = false;
            if (stored.Keys.Count > 0)
                WarnIfKeysAreOptional(stored);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            if (!_isFailing)
                LogFailed(error);
            _isFailing = true;
        }
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        ring.Invalidate();
        _timer?.Period = RetryDelay;
        _ = RefreshAsync(CancellationToken.None);
    }

    // Creating a key does not turn authentication on.
    private void WarnIfKeysAreOptional(ApiKeyRing stored)
    {
        if (_hasWarned || security.Value.IsConfigured())
            return;

        var now = time.GetUtcNow();
        _hasWarned = stored.Keys.Any(entry =>
            entry.Key.RevokedAt is null
            && (entry.Key.ExpiresAt is null || entry.Key.ExpiresAt > now)
        );
        if (_hasWarned)
            LogKeysOptional();
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The database holds API keys, but this silo does not require a key: any program on this machine has administrator access. To require a key, restart the silo with Security:ApiKeys."
    )]
    private partial void LogKeysOptional();

    [LoggerMessage(
        LogLevel.Warning,
        "The API keys could not be read; this silo uses its cached copy until the copy expires."
    )]
    private partial void LogFailed(Exception error);

    [LoggerMessage(LogLevel.Debug, "API key refresh has stopped.")]
    private partial void LogStopped();
}
