using System.Globalization;
using Npgsql;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>A federated job all of whose devices take part in each round, from its submission to its last weights.</summary>
internal sealed class FederatedRun : IAsyncDisposable
{
    /// <summary>The number of devices.</summary>
    public const int Devices = 9;

    // Far more than a silo's death costs: a round that needs it is stuck.
    private const int DeadlineSeconds = 120;

    private readonly ClusterFixture _cluster;
    private readonly DeviceFleet _fleet;
    private readonly string _job;
    private readonly int _rounds;
    private readonly Task _working;

    private FederatedRun(
        ClusterFixture cluster,
        DeviceFleet fleet,
        string job,
        int rounds,
        IDisturbance disturbance
    )
    {
        (_cluster, _fleet, _job, _rounds) = (cluster, fleet, job, rounds);
        _working = fleet.RunAsync(disturbance);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public IReadOnlyCollection<string> Troubles => _fleet.Troubles;

    /// <param name="cluster">The cluster, whose own model it begins with.</param>
    /// <param name="silos">The silos that devices connect to.</param>
    public static async Task<FederatedRun> BeginAsync(
        ClusterFixture cluster,
        string job,
        int rounds,
        IReadOnlyList<string> silos,
        IDisturbance disturbance,
        int deadlineSeconds = DeadlineSeconds
    )
    {
        // Before the job: it draws its cohort among the devices that are known.
        var fleet = await DeviceFleet.OpenAsync(
            [.. silos.Select(cluster.Script.Url)],
            job,
            Devices,
            Token
        );
        await cluster.Client.Federated.SubmitAsync(
            $$"""
            name: {{job}}
            model: { start: {{ClusterFixture.Model}}@{{cluster.UndisturbedVersion}}, register_as: {{job}} }
            cohort:
              labels: { fleet: [{{job}}] }
              selection: sample
              size: {{Devices}}
              quorum: {{Devices}}
              overprovision: 1
              deadline_seconds: {{deadlineSeconds}}
            secure: { enabled: false }
            stop: { rounds: {{rounds}} }
            seed: 7
            """,
            Token
        );
        return new FederatedRun(cluster, fleet, job, rounds, disturbance);
    }

    /// <summary>Waits for something that depends on the devices; throws when they give up before.</summary>
    public async Task WaitAsync(Task what)
    {
        if (await Task.WhenAny(what, _working).WaitAsync(Token) == _working)
            await _working;
        await what;
    }

    /// <summary>Waits for the job to end, and checks that every round had every device and that the ledger has each acknowledged update exactly once.</summary>
    /// <returns>Its last weights.</returns>
    public async Task<ArtifactId> EndAsync()
    {
        var watching = WatchAsync();
        await WaitAsync(watching);
        var job = await watching;
        var rounds = await _cluster.Client.Federated.GetRoundsAsync(
            _job,
            limit: 1_000,
            cancellationToken: Token
        );
        Assert.True(
            job.Phase == FederatedJobPhase.Succeeded && job.Version is not null,
            $"{job.Phase}: {job.Error}"
        );
        Assert.Equal(
            Enumerable.Range(1, _rounds).Select(round => $"{round} Done {Devices}"),
            rounds.Select(round => $"{round.Round} {round.Phase} {round.Accepted}{round.Error}")
        );
        var ledger = await ReadLedgerAsync();
        Assert.Equal(ledger.Distinct(), ledger);
        Assert.Equal(_rounds * Devices, ledger.Count);
        Assert.Empty(_fleet.Acknowledged.Except(ledger));
        var weights = await DownloadAsync(job.Version!.Value);
        Assert.Equal(job.Base, weights);
        return weights;
    }

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    /// <summary>Polls only the catalog: calling the job would reactivate it after its silo died.</summary>
    private async Task<FederatedJobSnapshot> WatchAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        while (await timer.WaitForNextTickAsync(Token))
        {
            await foreach (var job in _cluster.Client.Federated.ListAsync(cancellationToken: Token))
                if (job.Name == _job && job.EndedAt is not null)
                    return await _cluster.Client.Federated.GetAsync(_job, Token);
        }
        throw new InvalidOperationException("The timer ended.");
    }

    private async Task<ArtifactId> DownloadAsync(ModelVersionId version)
    {
        var path = Path.Combine(_cluster.Script.Folder, $"{_job}.safetensors");
        await _cluster.Client.Models.DownloadAsync(
            version.Name,
            version.Version.ToString(CultureInfo.InvariantCulture),
            Client.Models.ModelFile.Weights,
            path,
            Token
        );
        return ArtifactId.Of(await File.ReadAllBytesAsync(path, Token));
    }

    private async Task<List<(int Round, long Device)>> ReadLedgerAsync()
    {
        // A pool would keep connections broken by the outage.
        await using var connection = new NpgsqlConnection(
            $"{_cluster.Script.ConnectionString()};Pooling=false"
        );
        await connection.OpenAsync(Token);
        await using var command = new NpgsqlCommand(
            "SELECT round, device FROM oml_federated_update WHERE job = @job ORDER BY round, device",
            connection
        );
        command.Parameters.AddWithValue("job", _job);
        await using var reader = await command.ExecuteReaderAsync(Token);
        var rows = new List<(int, long)>();
        while (await reader.ReadAsync(Token))
            rows.Add((reader.GetInt32(0), reader.GetInt64(1)));
        return rows;
    }
}
