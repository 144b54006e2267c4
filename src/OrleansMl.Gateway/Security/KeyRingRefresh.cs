using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Gateway.Security;

/// <summary>Reads the API keys at startup and periodically, in addition to the push on each change.</summary>
internal sealed partial class KeyRingRefresh(
    IGrainFactory grains,
    KeyRing ring,
    TimeProvider time,
    IOptions<KeyRingOptions> options,
    IOptions<SecurityOptions> security,
    ILogger<KeyRingRefresh> logger
) : BackgroundService
{
    private bool _hasWarned;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(
            TimeSpan.FromSeconds(options.Value.RefreshSeconds),
            time
        );
        try
        {
            do
            {
                await RefreshAsync(stoppingToken);
            } while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            LogStopped();
        }
    }

    /// <summary>Refreshes once. A failure is retried at the next interval.</summary>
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
            if (stored.Keys.Count > 0)
                WarnIfKeysAreOptional(stored);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(error);
        }
    }

    // Only the configuration makes keys mandatory, and a restored backup does not include it.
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
