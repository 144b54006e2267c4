using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Serving;
using OrleansMl.Client;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>Fills a project with models and subscriptions that nobody uses, under a retention policy that finds every version expired.</summary>
internal sealed class IdleResources(
    BenchCluster cluster,
    string folder,
    CancellationToken cancellationToken
) : IDisposable
{
    private const string Project = "capacity";
    private const string Original = $"{Project}.original";
    private const string Output = $"{Project}.scores";
    private const int Topics = 100;

    private readonly OrleansMlClient[] _clients =
    [
        .. cluster.Silos.Select(silo => new OrleansMlClient(silo.Url.ToString())),
    ];
    private int _models = 1;
    private int _subscriptions;

    private string ModelFile => Path.Combine(folder, "idle.onnx");

    public async Task PrepareAsync()
    {
        var client = _clients[0];
        await client.Projects.CreateAsync(new ProjectRequest { Name = Project }, cancellationToken);
        SmallModels.Write(ModelFile, width: 64);
        await client.Models.ImportAsync(Original, ModelFile, cancellationToken: cancellationToken);
        await client.Topics.PutAsync(Output, cancellationToken: cancellationToken);
    }

    /// <summary>Adds models and subscriptions until there are this many, and sets the policy. Each model's only version is kept as its latest.</summary>
    public async Task GrowAsync(int models, int subscriptions)
    {
        string[] names = [.. Enumerable.Range(_models, models - _models).Select(ModelOf)];
        await ModelCopies.CreateAsync(cluster.Database, Original, names, cancellationToken);
        _models = models;

        var client = _clients[0];
        for (; _subscriptions < subscriptions; _subscriptions++)
        {
            var topic = TopicOf(_subscriptions);
            if (_subscriptions < Topics)
                await client.Topics.PutAsync(topic, cancellationToken: cancellationToken);

            var spec = new SubscriptionSpec
            {
                Model = ModelOf(1),
                Output = Output,
                Start = "latest",
            };
            await client
                .Topics.Subscription(topic, $"s{_subscriptions}")
                .PutAsync(spec, cancellationToken);
        }

        await client.Deletion.SetRetentionAsync(
            new(DeletionKinds.Project, Project),
            new() { KeepDays = 1e-6 },
            cancellationToken
        );
    }

    public Task ReadIndexAsync() =>
        _clients[0].Repository.IndexAsync(cancellationToken: cancellationToken);

    public Task ApplyRetentionAsync() =>
        _clients[0].Deletion.ApplyRetentionAsync(cancellationToken: cancellationToken);

    /// <summary>Publishes single events to idle topics, and returns the median milliseconds until the first prediction of each can be read.</summary>
    public async Task<double> TimeEventsAsync(int count)
    {
        List<double> times = [];
        var position = (
            await _clients[0]
                .Topics.ReadAsync(Output, "latest", cancellationToken: cancellationToken)
        ).Next;
        for (var i = 0; i < count; i++)
        {
            var topics = _clients[i % _clients.Length].Topics;
            var topic = i % Math.Min(_subscriptions, Topics);
            var clock = Stopwatch.StartNew();
            await topics.PublishAsync(
                TopicOf(topic),
                [new() { Data = JsonElement.Parse("""{"x":0.5}""") }],
                cancellationToken
            );

            // Each subscription of the topic publishes one prediction.
            for (var next = topic; next < _subscriptions; next += Topics)
            {
                var page = await topics.ReadAsync(
                    Output,
                    position,
                    limit: 1,
                    waitSeconds: 20,
                    cancellationToken
                );
                if (page.Events.Count == 0)
                    throw new TimeoutException(
                        $"An event of topic '{TopicOf(topic)}' was not scored."
                    );
                if (next == topic)
                    times.Add(clock.Elapsed.TotalMilliseconds);

                position = page.Next;
            }
        }

        return BenchRow.Median(times);
    }

    public void Dispose()
    {
        foreach (var client in _clients)
            client.Dispose();
    }

    private static string ModelOf(int number) => $"{Project}.model-{number}";

    private static string TopicOf(int subscription) => $"{Project}.topic-{subscription % Topics}";
}
