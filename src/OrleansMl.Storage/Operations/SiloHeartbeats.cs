using System.Data.Common;
using Orleans.Runtime;

namespace OrleansMl.Storage.Operations;

/// <summary>Distinguishes running silos from those that the membership table merely lists, by waiting for their heartbeats.</summary>
internal sealed class SiloHeartbeats(DbConnection connection, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns whether silos are listed, and if so, whether one of them changes its entry within the timeout.</summary>
    /// <param name="cluster">The cluster's ID, or null for every cluster in the database.</param>
    public async Task<(bool AnyListed, bool AnyRunning)> WatchAsync(
        string? cluster,
        TimeSpan timeout,
        CancellationToken token
    )
    {
        var began = time.GetTimestamp();
        var before = await ReadAsync(cluster, token);
        while (before.Count > 0 && time.GetElapsedTime(began) < timeout)
        {
            await Task.Delay(Pause, time, token);
            if (!before.SequenceEqual(await ReadAsync(cluster, token)))
                return (true, true);
        }
        return (before.Count > 0, false);
    }

    /// <summary>Reads the last heartbeat of each silo not marked dead.</summary>
    private async Task<List<Heartbeat>> ReadAsync(string? cluster, CancellationToken token)
    {
        var heartbeats = await connection.QueryAsync(
            "SELECT DeploymentId, Address || ':' || Port || '@' || Generation, IAmAliveTime FROM OrleansMembershipTable WHERE Status <> @dead ORDER BY 1, 2",
            row => new Heartbeat(row.GetString(0), row.GetString(1), row.GetDateTime(2)),
            token,
            ("dead", (int)SiloStatus.Dead)
        );
        return heartbeats.FindAll(heartbeat => cluster is null || heartbeat.Cluster == cluster);
    }

    private sealed record Heartbeat(string Cluster, string Silo, DateTime At);
}
