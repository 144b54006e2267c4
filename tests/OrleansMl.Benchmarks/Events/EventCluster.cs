using System.Security.Cryptography;
using System.Text;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Overhead;
using OrleansMl.Client;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Events;

/// <summary>Silos that require an API key, on a PostgreSQL server of their own. In a smoke test, one shared silo stands in for them.</summary>
internal sealed class EventCluster(BenchDatabase database, CancellationToken cancellationToken)
    : IAsyncDisposable
{
    private const string Learner = "events";

    private readonly string _key = RandomNumberGenerator.GetHexString(48);
    private readonly List<(BenchSilo Process, OrleansMlClient Client)> _silos = [];

    public BenchDatabase Database => database;

    public static async Task<EventCluster> CreateAsync(CancellationToken token) =>
        new(await BenchDatabase.StartAsync(DatabaseProvider.PostgreSql, token), token);

    /// <param name="installation">The folder of the silo's release.</param>
    public async Task AddSiloAsync(string installation)
    {
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(_key)));
        var silo = await (
            SmokeTest.Current?.GetSiloAsync(database.SiloArguments, cancellationToken)
            ?? BenchSilo.StartProgramAsync(
                [
                    Installation.In(installation).Silo,
                    $"--name=silo-{_silos.Count + 1}",
                    $"--Security:ApiKeys=root:{digest}",
                    "--Storage:Artifacts:Kind=PostgreSql",
                    // The default schema is already migrated, which an earlier release would reject.
                    "--Storage:Database:Schema=events",
                    BenchSilo.NoAutomaticReports,
                    .. database.SiloArguments,
                    .. BenchCluster.Arguments,
                ],
                keptFolder: null,
                cancellationToken
            )
        );
        silo.ApiKey = silo.IsShared ? null : _key;
        var settings = new OrleansMlClientOptions { Endpoints = [silo.Url], ApiKey = silo.ApiKey };
        _silos.Add((silo, new OrleansMlClient(settings)));
    }

    /// <summary>Creates a load's topic, and its learner if it has one.</summary>
    public async Task PrepareAsync(EventLoad load)
    {
        var (silo, client) = _silos[0];
        await client.Topics.PutAsync(load.Name, cancellationToken: cancellationToken);
        if (load != EventLoad.Learning)
            return;

        var rows = Path.Combine(silo.Folder, "events.jsonl");
        var run = Path.Combine(silo.Folder, "events.yaml");
        var inputs = Enumerable
            .Range(0, EventLoad.Inputs)
            .Select(i => $"{{ name: x{i}, type: number }}");
        await File.WriteAllLinesAsync(
            rows,
            EventLoad.Samples.Select(e => $"{e.Data}"),
            cancellationToken
        );
        await File.WriteAllTextAsync(
            run,
            $"{{ model: {Learner}, dataset: {Learner}, combiner: {{ type: concat, hidden: [] }}, input_features: [{string.Join(", ", inputs)}], output_features: [{{ name: y, type: number }}] }}",
            cancellationToken
        );
        await silo.OmlAsync(["dataset", "import", Learner, rows], cancellationToken);
        await silo.OmlAsync(["train", run, "--follow"], cancellationToken);
        await client
            .Topics.Learner(load.Name, Learner)
            .PutAsync(
                new()
                {
                    Model = Learner,
                    Online = new() { PerKey = "key" },
                },
                cancellationToken
            );
    }

    /// <summary>Divides the callers among the silos, and checks that every event was stored.</summary>
    public async Task<EventCost> MeasureAsync(EventLoad load, int requests)
    {
        var end = await FindEndAsync(load.Name);
        var databaseBefore = database.ServerProcessorTime;
        var silosBefore = SumSiloSeconds();
        var started = TimeProvider.System.GetTimestamp();

        await load.RunAsync(requests, SendAsync);

        var cost = new EventCost(
            requests * load.BatchSize,
            TimeProvider.System.GetElapsedTime(started).TotalSeconds,
            SumSiloSeconds() - silosBefore,
            (database.ServerProcessorTime - databaseBefore).TotalSeconds
        );
        var stored = await FindEndAsync(load.Name) - end;
        return stored == cost.Events
            ? cost
            : throw new InvalidOperationException(
                $"Expected {cost.Events} new events in '{load.Name}', got {stored}."
            );

        Task SendAsync(int caller, IReadOnlyList<EventRequest> events)
        {
            var topics = _silos[caller % _silos.Count].Client.Topics;
            return load == EventLoad.Learning
                ? topics
                    .Learner(load.Name, Learner)
                    .LearnAsync(events[0].Key!, events[0].Data!.Value, id: null, cancellationToken)
                : topics.PublishAsync(load.Name, events, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (silo, client) in _silos)
        {
            client.Dispose();
            await silo.DisposeAsync();
        }
        await database.DisposeAsync();
    }

    private double SumSiloSeconds() => _silos.Sum(silo => silo.Process.ProcessorTime.TotalSeconds);

    private async Task<long> FindEndAsync(string topic) =>
        (await _silos[0].Client.Topics.GetAsync(topic, cancellationToken)).Partitions.Sum(
            partition => partition.Next
        );
}
