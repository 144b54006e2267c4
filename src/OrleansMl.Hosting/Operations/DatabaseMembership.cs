using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Keeps the cluster's membership table in OrleansMl's database.</summary>
internal sealed class DatabaseMembership(
    IDatabaseMigrator migrator,
    IFormerMembers formerMembers,
    SiloConfiguration configuration,
    IOptions<ClusterOptions> cluster
)
{
    // A silo that misses this many liveness marks is no longer a member.
    private const int MissedMarks = 3;
    private const double MinWaitSeconds = 15;

    /// <summary>Migrates the database, and removes silos that the table lists only because the database is a copy. Call it before the silo joins.</summary>
    public async Task PrepareDatabaseAsync(CancellationToken cancellationToken)
    {
        var heartbeatTimeout = TimeSpan.FromSeconds(
            Math.Max(MinWaitSeconds, configuration.Membership.AliveMarkSeconds * MissedMarks)
        );
        await migrator.MigrateAsync(heartbeatTimeout, cancellationToken);
        await formerMembers.ForgetAsync(
            cluster.Value.ClusterId,
            heartbeatTimeout,
            cancellationToken
        );
    }
}
