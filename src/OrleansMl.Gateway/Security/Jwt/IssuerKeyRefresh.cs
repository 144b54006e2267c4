using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>Reads the issuers' keys at startup and periodically, so that requests do not wait for them and removed keys expire promptly.</summary>
internal sealed partial class IssuerKeyRefresh(
    JwtAuthenticator authenticator,
    TimeProvider time,
    IOptions<SecurityOptions> options,
    ILogger<IssuerKeyRefresh> logger
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (authenticator.Issuers.Count == 0)
            return;
        using var timer = new PeriodicTimer(
            TimeSpan.FromSeconds(options.Value.Jwt.RefreshSeconds),
            time
        );
        try
        {
            do
            {
                await Task.WhenAll(
                    authenticator.Issuers.Select(issuer => issuer.RefreshAsync(stoppingToken))
                );
            } while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            LogStopped();
        }
    }

    [LoggerMessage(LogLevel.Debug, "Issuer key refresh has stopped.")]
    private partial void LogStopped();
}
