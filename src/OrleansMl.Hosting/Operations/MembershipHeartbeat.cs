namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Writes this silo's heartbeat to the membership table as often as Orleans does, but without its minutes-long backoff after a database outage.
/// A starting silo uses heartbeats to distinguish a recovered database from a copy (<see cref="Storage.Operations.IFormerMembers"/>).
/// </summary>
internal sealed partial class MembershipHeartbeat(
    IMembershipTable table,
    ILocalSiloDetails here,
    SiloConfiguration configuration,
    TimeProvider time,
    ILogger<MembershipHeartbeat> logger
) : BackgroundService
{
    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!configuration.SharesDatabase)
            return;

        using var timer = new PeriodicTimer(
            TimeSpan.FromSeconds(configuration.Membership.AliveMarkSeconds),
            time
        );
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await table.UpdateIAmAliveAsync(
                    new MembershipEntry
                    {
                        SiloAddress = here.SiloAddress,
                        IAmAliveTime = time.GetUtcNow().UtcDateTime,
                    },
                    stoppingToken
                );
            }
            catch (Exception error) when (!stoppingToken.IsCancellationRequested)
            {
                LogLate(error);
            }
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "The silo could not mark itself alive in the database; will retry"
    )]
    private partial void LogLate(Exception error);
}
