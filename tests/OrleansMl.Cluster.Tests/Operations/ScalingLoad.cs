using System.Collections.Concurrent;
using OrleansMl.Client;
using OrleansMl.Cluster.Tests.Serving.Soak;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>Sends predictions, alias moves and imports as a load balancer would: to the ready silos in turn, and without retries.</summary>
internal sealed class ScalingLoad(ClusterScript script, string apiKey) : IDisposable
{
    public const int Models = 16;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, OrleansMlClient> _clients = new();
    private volatile string[] _ready = [];
    private int _requests;

    public ConcurrentQueue<string> Failures { get; } = new();

    /// <summary>The number of successful requests of each kind.</summary>
    public ConcurrentDictionary<string, int> Successes { get; } = new();

    public IReadOnlyList<string> Ready => _ready;

    public void Add(string silo)
    {
        _clients[silo] = new OrleansMlClient(
            new OrleansMlClientOptions
            {
                Endpoints = [script.Url(silo)],
                ApiKey = apiKey,
                MaxRetries = 0,
                Breaker = null,
                AttemptTimeout = RequestTimeout,
                OnRetry = notice => Failures.Enqueue($"{silo}: retried: {notice.Reason}"),
            }
        );
        _ready = [.. _ready, silo];
    }

    public void Remove(string silo) => _ready = [.. _ready.Where(each => each != silo)];

    /// <summary>Imports two versions of each model, and serves the first.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var client = _clients[_ready[0]];
        for (var version = 1; version <= 2; version++)
            await File.WriteAllBytesAsync(
                PathOf(version),
                SoakModel.Onnx(version),
                cancellationToken
            );

        for (var model = 0; model < Models; model++)
        {
            for (var version = 1; version <= 2; version++)
                await client.Models.ImportAsync(
                    NameOf(model),
                    PathOf(version),
                    cancellationToken: cancellationToken
                );
            await client.Models.MoveAliasAsync(
                NameOf(model),
                "champion",
                1,
                cancellationToken: cancellationToken
            );
        }
    }

    /// <summary>Sends requests until cancelled, and then waits for those in flight.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            Enumerable
                .Range(0, Models)
                .Select(model =>
                    RepeatAsync(
                        "prediction",
                        5,
                        (client, i) => PredictAsync(client, model, i),
                        cancellationToken
                    )
                )
                .Append(RepeatAsync("alias move", 2, MoveAliasAsync, cancellationToken))
                .Append(RepeatAsync("import", 0.5, ImportAsync, cancellationToken))
        );

    public void Dispose()
    {
        foreach (var client in _clients.Values)
            client.Dispose();
    }

    private static string NameOf(int model) => $"scaling-{model}";

    private string PathOf(int version) => Path.Combine(script.Folder, $"{version}.onnx");

    private static async Task PredictAsync(OrleansMlClient client, int model, int seed)
    {
        var rows = SoakModel.Rows(new Random(seed), 1);
        var response = await client
            .Model(NameOf(model), "champion")
            .PredictAsync([SoakModel.Tensor(rows)], null, CancellationToken.None);
        Assert.Null(SoakModel.Problem(rows, response with { Model = SoakModel.Name }));
    }

    // The expected version makes the move fail if the previous one was lost.
    private static Task MoveAliasAsync(OrleansMlClient client, int i)
    {
        var current = 1 + (i / Models % 2);
        return client.Models.MoveAliasAsync(
            NameOf(i % Models),
            "champion",
            3 - current,
            expected: current,
            cancellationToken: CancellationToken.None
        );
    }

    private Task ImportAsync(OrleansMlClient client, int i) =>
        client.Models.ImportAsync(
            $"imported-{i}",
            PathOf(1),
            cancellationToken: CancellationToken.None
        );

    private async Task RepeatAsync(
        string kind,
        double perSecond,
        Func<OrleansMlClient, int, Task> send,
        CancellationToken cancellationToken
    )
    {
        using var timer = new PeriodicTimer(
            TimeSpan.FromSeconds(1 / perSecond),
            TimeProvider.System
        );
        for (var i = 0; !cancellationToken.IsCancellationRequested; i++)
        {
            var ready = _ready;
            var silo = ready[Interlocked.Increment(ref _requests) % ready.Length];
            try
            {
                await send(_clients[silo], i);
                Successes.AddOrUpdate(kind, 1, (_, count) => count + 1);
            }
            catch (OrleansMlException error)
            {
                Failures.Enqueue(
                    $"{TimeProvider.System.GetUtcNow():HH:mm:ss.f} {kind} on {silo}: {error.Code} {error.Message}"
                );
            }
            await timer.WaitForNextTickAsync(CancellationToken.None);
        }
    }
}
