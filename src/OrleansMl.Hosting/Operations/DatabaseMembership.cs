using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Keeps the cluster's membership table in OrleansMl's database.</summary>
internal sealed class DatabaseMembership(
    IFormerMembers formerMembers,
    SiloConfiguration configuration,
    IOptions<ClusterOptions> cluster
)
{
    // A silo that misses this many liveness marks is no longer a member.
    private const int MissedMarks = 3;
    private const double MinWaitSeconds = 15;

    /// <summary>Removes silos that the table lists only because the database is a copy. Call it before the silo joins.</summary>
    public Task RemoveStaleSilosAsync(CancellationToken cancellationToken) =>
        formerMembers.ForgetAsync(
            cluster.Value.ClusterId,
            TimeSpan.FromSeconds(
                Math.Max(MinWaitSeconds, configuration.Membership.AliveMarkSeconds * MissedMarks)
            ),
            cancellationToken
        );
}
