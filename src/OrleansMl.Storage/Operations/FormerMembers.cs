using System.Data;
using System.Data.Common;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Storage.Operations;

/// <inheritdoc/>
internal sealed partial class FormerMembers(
    Database database,
    TimeProvider time,
    ILogger<FormerMembers> logger
) : IFormerMembers
{
    public async Task<int> ForgetAsync(
        string cluster,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        return await database.ExecuteAsync(
            "look for the cluster's silos",
            async (connection, token) =>
            {
                // Concurrent commits must be visible.
                await using var transaction = await connection.BeginTransactionAsync(
                    IsolationLevel.ReadCommitted,
                    token
                );
                // Serialize silos, so that the next one finds the database already identified.
                await database.LockMigrationsAsync(connection, token);
                var forgotten = await ForgetAsync(connection, cluster, timeout, token);
                await transaction.CommitAsync(token);
                return forgotten;
            },
            cancellationToken
        );
    }

    private async Task<int> ForgetAsync(
        DbConnection connection,
        string cluster,
        TimeSpan timeout,
        CancellationToken token
    )
    {
        // An embedded database has no other live silos.
        if (database.SelectPlace is not { } select)
            return await DeleteAsync(connection, cluster, token);
        var place = (string)(await connection.ScalarAsync(select, token))!;
        var known = await connection.ScalarAsync(
            "SELECT place FROM oml_place WHERE cluster = @cluster",
            token,
            ("cluster", cluster)
        );
        if (place.Equals(known))
            return 0;
        var forgotten = 0;
        var heartbeats = new SiloHeartbeats(connection, time);
        if (
            await heartbeats.WatchAsync(cluster, timeout, token) is
            { AnyListed: true, AnyRunning: false }
        )
        {
            forgotten = await DeleteAsync(connection, cluster, token);
            LogForgotten(database.Location, cluster, forgotten);
        }
        await connection.RunAsync(
            "INSERT INTO oml_place (cluster, place) VALUES (@cluster, @place) ON CONFLICT (cluster) DO UPDATE SET place = excluded.place",
            token,
            ("cluster", cluster),
            ("place", place)
        );
        return forgotten;
    }

    private static Task<int> DeleteAsync(
        DbConnection connection,
        string cluster,
        CancellationToken token
    ) =>
        connection.RunAsync(
            "DELETE FROM OrleansMembershipTable WHERE DeploymentId = @cluster",
            token,
            ("cluster", cluster)
        );

    [LoggerMessage(
        EventId = 4003,
        Level = LogLevel.Warning,
        Message = "Either the database {Location} is a copy, or all silos of cluster {Cluster} stopped together with the database server. Removed {Silos} stale silos from the membership table"
    )]
    private partial void LogForgotten(string location, string cluster, int silos);
}
