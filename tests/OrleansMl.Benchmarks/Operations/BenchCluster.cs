using OrleansMl.Benchmarks.Federated;

namespace OrleansMl.Benchmarks.Operations;

/// <summary>Silo processes with all roles on a PostgreSQL server of their own. In a smoke test, one shared silo stands in for all of them.</summary>
internal sealed class BenchCluster : IAsyncDisposable
{
    private readonly List<BenchSilo> _silos = [];

    private BenchCluster(BenchDatabase database) => Database = database;

    /// <summary>The settings of every silo, apart from its name and its storage.</summary>
    public static IReadOnlyList<string> Arguments =>
        [
            "--Silo:GatewayPort=0",
            // Silos that share a few cores would declare each other dead. They still send the same probes.
            "--Membership:MissedProbes=20",
            .. RoundsBench.SiloArguments,
        ];

    public BenchDatabase Database { get; }

    public IReadOnlyList<BenchSilo> Silos => _silos;

    /// <summary>Starts the database and the silos, and waits until they are ready.</summary>
    /// <param name="silos">The number of silos.</param>
    /// <param name="connectionSettings">Added to the silos' connection string.</param>
    public static async Task<BenchCluster> StartAsync(
        int silos,
        CancellationToken cancellationToken,
        string connectionSettings = ""
    )
    {
        if (SmokeTest.Current is { } smokeTest)
        {
            var shared = new BenchCluster(await smokeTest.GetPostgresAsync(cancellationToken));
            shared._silos.Add(
                await smokeTest.GetSiloAsync(shared.Database.SiloArguments, cancellationToken)
            );
            return shared;
        }

        var cluster = new BenchCluster(await BenchDatabase.StartCountingAsync(cancellationToken));
        try
        {
            while (cluster._silos.Count < silos)
                await cluster.AddSiloAsync(connectionSettings, cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in _silos)
            await silo.DisposeAsync();
        await Database.DisposeAsync();
    }

    private async Task AddSiloAsync(
        string connectionSettings,
        CancellationToken cancellationToken
    ) =>
        _silos.Add(
            await BenchSilo.StartAsync(
                BenchSilo.AllRoles,
                cancellationToken,
                [
                    $"--name=silo-{_silos.Count + 1}",
                    "--Storage:Artifacts:Kind=PostgreSql",
                    "--Storage:Database:Provider=PostgreSql",
                    $"--Storage:Database:ConnectionString={Database.ConnectionString};{connectionSettings}",
                    .. Arguments,
                ]
            )
        );
}
