using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Mlflow.Stores;
using OrleansMl.Services.Deletion;
using OrleansMl.Silo.Tests.Serving;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Silo.Tests.Deletion;

/// <summary>Counts the store calls and the model grain calls of the operations that cover all models.</summary>
public sealed class IdleModelsTests : IAsyncLifetime
{
    private const int Models = 24;

    private readonly ConcurrentQueue<string> _reads = new();
    private readonly ConcurrentQueue<string> _calledModels = new();
    private InProcessSilo _silo = null!;
    private OrleansMlClient _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static IEnumerable<string> Names => Enumerable.Range(0, Models).Select(i => $"m{i}");

    public async ValueTask InitializeAsync()
    {
        _silo = await InProcessSilo.StartAsync(
            ["--OrleansMl:Deletion:SweepSeconds=86400"],
            Token,
            [],
            Register
        );
        _client = new OrleansMlClient(_silo.Http.ToString());
        await Task.WhenAll(Names.Select(ImportAsync));
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _silo.DisposeAsync();
    }

    [Fact]
    public async Task The_repository_index_calls_no_models_grain_and_shows_unloaded_versions()
    {
        // Orleans stores a name that is a number in other columns.
        await ImportAsync("007");
        await _client.Repository.UnloadAsync("007", cancellationToken: Token);
        await _client.Repository.UnloadAsync("m3", cancellationToken: Token);
        _calledModels.Clear();

        var index = await _client.Repository.IndexAsync(cancellationToken: Token);

        Assert.Empty(_calledModels);
        Assert.Equal(Models + 1, index.Count);
        Assert.Equal(
            ["007", "m3"],
            index.Where(entry => entry.Reason == "unloaded").Select(entry => entry.Name)
        );
    }

    [Fact]
    public async Task A_sweep_reads_no_single_model_until_a_version_can_be_deleted()
    {
        await _client.Models.MoveAliasAsync("m0", "stable", 1, cancellationToken: Token);
        await ImportAsync("m0");
        await ExpireEverythingAsync();

        // The silo's background work also reads the stores, so the quietest of several sweeps counts.
        List<int> reads = [];
        for (var sweep = 0; sweep < 3; sweep++)
        {
            Assert.Equal(0, (await SweepAsync()).Count);
            Assert.Empty(_calledModels);
            reads.Add(_reads.Count);
        }
        Assert.InRange(reads.Min(), 1, Models);

        await ImportAsync("m1");
        Assert.Equal([new(DeletionKinds.Model, "m1@1")], (await SweepAsync()).Resources);
    }

    [Fact]
    public async Task Expired_versions_that_are_in_use_take_turns_until_their_use_ends()
    {
        await _client.Topics.PutAsync("in", new() { Partitions = 1 }, Token);
        await _client.Topics.PutAsync("out", new() { Partitions = 1 }, Token);
        foreach (var name in Names)
        {
            await ImportAsync(name);
            await _client
                .Topics.Subscription("in", name)
                .PutAsync(
                    new SubscriptionSpec
                    {
                        Model = name,
                        Version = "1",
                        Output = "out",
                    },
                    Token
                );
        }
        await ExpireEverythingAsync();
        Assert.Equal(0, (await SweepAsync()).Count);

        await SweepAsync();
        var deferred = Names.Except(_calledModels).ToList();
        Assert.Equal(Models - 20, deferred.Count);

        await _client.Topics.Subscription("in", deferred[0]).DeleteAsync(Token);
        Assert.Equal(
            [new(DeletionKinds.Model, $"{deferred[0]}@1")],
            (await SweepAsync()).Resources
        );
    }

    private Task ImportAsync(string name) =>
        new EchoModel(name, [new("x", "FP32", -1)]).ImportAsync(_silo.Server);

    private Task<RetentionSetting> ExpireEverythingAsync() =>
        _client.Deletion.SetRetentionAsync(
            new(DeletionKinds.Project, "default"),
            new() { KeepDays = 1e-12 },
            Token
        );

    private Task<DeletionResult> SweepAsync()
    {
        _reads.Clear();
        _calledModels.Clear();
        return _silo.Services.GetRequiredService<IDeletions>().SweepAsync(Token);
    }

    private void Register(IServiceCollection services)
    {
        Count<ICatalog>(services);
        Count<IRegistryStore>(services);
        services.AddSingleton<IIncomingGrainCallFilter>(new ModelCalls(_calledModels));
    }

    private void Count<T>(IServiceCollection services)
        where T : class
    {
        var store = services.Last(service => service.ServiceType == typeof(T)).ImplementationType!;
        services.AddSingleton(provider =>
            CallCounter.Wrap((T)ActivatorUtilities.CreateInstance(provider, store), _reads)
        );
    }

    private sealed class ModelCalls(ConcurrentQueue<string> keys) : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (
                $"{context.TargetId.Type}"
                is "model"
                    or "model-version"
                    or "model-serving"
                    or "model-residency"
            )
                keys.Enqueue($"{context.TargetId.Key}");

            return context.Invoke();
        }
    }
}
