using OrleansMl.Benchmarks.Federated;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>
/// Runs Orleans' own queries on the membership table. The simulated silos have a cluster ID of their own there, because a real silo
/// would probe them and declare them dead.
/// </summary>
internal sealed class SimulatedMembership(
    BenchDatabase database,
    Dictionary<string, string> queries
)
{
    private const int Active = 3;
    private const string InsertVersion = "InsertMembershipVersionKey";
    private const string Insert = "InsertMembershipKey";
    private const string MarkAlive = "UpdateIAmAlivetimeKey";
    private const string ReadAll = "MembershipReadAllKey";

    public static async Task<SimulatedMembership> CreateAsync(
        BenchDatabase database,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, string> queries = [];
        foreach (var key in new[] { InsertVersion, Insert, MarkAlive, ReadAll })
        {
            var texts = await database.QueryAsync(
                "SELECT QueryText FROM OrleansQuery WHERE QueryKey = @key",
                cancellationToken,
                ("key", key)
            );
            queries[key] = (string)texts.Single();
        }

        var membership = new SimulatedMembership(database, queries);
        await membership.RunAsync(InsertVersion, silo: 0, cancellationToken);
        return membership;
    }

    /// <summary>Adds a silo's row. Silos must join in the order of their numbers, from 0.</summary>
    public async Task JoinAsync(int silo, CancellationToken cancellationToken)
    {
        if (await RunAsync(Insert, silo, cancellationToken) is not [true])
            throw new InvalidOperationException($"Simulated silo {silo} could not join.");
    }

    public Task MarkAliveAsync(int silo, CancellationToken cancellationToken) =>
        RunAsync(MarkAlive, silo, cancellationToken);

    public Task ReadAsync(int silo, CancellationToken cancellationToken) =>
        RunAsync(ReadAll, silo, cancellationToken);

    private async Task<List<object>> RunAsync(
        string query,
        int silo,
        CancellationToken cancellationToken
    )
    {
        // A silo checks each connection before it hands it to Orleans.
        await database.QueryAsync("SELECT 1", cancellationToken);

        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        return await database.QueryAsync(
            queries[query],
            cancellationToken,
            ("DeploymentId", "simulated"),
            ("Address", "127.0.0.1"),
            ("Port", silo),
            ("Generation", 1),
            ("Version", silo),
            ("SiloName", $"{SimulatedSilo.Prefix}{silo}"),
            ("HostName", "localhost"),
            ("Status", Active),
            ("ProxyPort", 0),
            ("StartTime", now),
            ("IAmAliveTime", now)
        );
    }
}
