using System.Data;
using System.Data.Common;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations;

/// <inheritdoc/>
internal sealed partial class FormerMembers(
    Database database,
    IClusterUpgrade upgrade,
    TimeProvider time,
    ILogger<FormerMembers> logger
) : IFormerMembers
{
    /// <summary>After a long database outage, silos of release 0.1.0 write heartbeats up to two minutes late.</summary>
    private const int TimeoutFactorFor010 = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    public async Task<int> ForgetAsync(
        string cluster,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (!await upgrade.KnowsAsync(IClusterUpgrade.Since010, cancellationToken))
            timeout *= TimeoutFactorFor010;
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
        if (!await AnyLivesAsync(connection, cluster, timeout, token))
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

    private async Task<bool> AnyLivesAsync(
        DbConnection connection,
        string cluster,
        TimeSpan timeout,
        CancellationToken token
    )
    {
        var began = time.GetTimestamp();
        var before = await ReadMarksAsync(connection, cluster, token);
        while (before.Count > 0 && time.GetElapsedTime(began) < timeout)
        {
            await Task.Delay(Pause, time, token);
            if (!before.SequenceEqual(await ReadMarksAsync(connection, cluster, token)))
                return true;
        }
        // An empty membership table needs no cleanup.
        return before.Count == 0;
    }

    /// <summary>Reads the last heartbeat of each silo not marked dead.</summary>
    private static Task<List<(string, DateTime)>> ReadMarksAsync(
        DbConnection connection,
        string cluster,
        CancellationToken token
    ) =>
        connection.QueryAsync(
            "SELECT Address || ':' || Port || '@' || Generation, IAmAliveTime FROM OrleansMembershipTable WHERE DeploymentId = @cluster AND Status <> @dead ORDER BY 1",
            row => (row.GetString(0), row.GetDateTime(1)),
            token,
            ("cluster", cluster),
            ("dead", (int)SiloStatus.Dead)
        );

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
