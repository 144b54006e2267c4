using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Tests.Serving;

public sealed class PredictorGrainTests
{
    [Fact]
    public async Task A_version_predicts_according_to_its_signature()
    {
        await using var cluster = await ServingAsync();
        var predictor = Predictor(cluster, "churn@1");

        var response = await predictor.PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);

        Assert.Equal(("churn", 1, "r1"), (response.Model, response.Version, response.Id));
        Assert.Equal("y", Assert.Single(response.Outputs).Name);
        Assert.Equal(
            "x",
            Assert.Single((await predictor.GetSignatureAsync(GrainCluster.Cancel)).Inputs).Name
        );
    }

    [Fact]
    public async Task Input_that_does_not_fit_the_signature_and_a_missing_version_are_rejected()
    {
        await using var cluster = await ServingAsync();
        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            Predictor(cluster, "churn@1")
                .PredictAsync(TestModels.Request(1, float.NaN), GrainCluster.Cancel)
        );
        Assert.Contains("got NaN at element 1", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<NotFoundException>(() =>
            Predictor(cluster, "churn@2")
                .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            Predictor(cluster, "churn").PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel)
        );
        // A version that comes later is found, though it was asked for before.
        await RegisterAsync(cluster, "c2");
        await Predictor(cluster, "churn@2")
            .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);
    }

    [Fact]
    public async Task Concurrent_calls_share_one_load_off_the_thread_pool()
    {
        await using var cluster = await ServingAsync();
        cluster.Engine.LoadGate.Reset();
        var calls = Enumerable
            .Range(0, 20)
            .Select(_ =>
                Predictor(cluster, "churn@1")
                    .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel)
            )
            .ToList();
        cluster.Engine.LoadGate.Set();
        await Task.WhenAll(calls);

        Assert.Single(cluster.Engine.Loads);
        Assert.False(Assert.Single(cluster.Engine.LoadedOnPool));
    }

    [Fact]
    public async Task A_request_stops_waiting_for_a_load_during_an_outage_and_the_load_continues()
    {
        await using var cluster = await ServingAsync();
        var (links, time) = (new ClusterLinks(), new FakeTimeProvider());
        cluster.Engine.LoadGate.Reset();
        var request = PredictAsync();

        time.Advance(TimeSpan.FromSeconds(10));
        links.Update(new() { Outage = "Silo a cannot reach the database." });
        var error = await Assert.ThrowsAsync<UnavailableException>(() => request);
        cluster.Engine.LoadGate.Set();

        Assert.Contains("Silo a cannot reach the database.", error.Message);
        await Predictor(cluster, "churn@1")
            .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);
        Assert.Single(cluster.Engine.Loads);

        async Task PredictAsync()
        {
            var (sessions, version) = (
                cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<PredictorSessions>(),
                ModelVersionId.Parse("churn@1")
            );
            // The load is another caller's, so it has no deadline of its own.
            _ = sessions.LoadAsync(version, GrainCluster.Cancel);
            OutageDeadline.Begin(links, time);
            await sessions.PredictAsync(version, TestModels.Request(1, 2), GrainCluster.Cancel);
        }
    }

    [Fact]
    public async Task A_model_too_slow_to_run_inline_runs_off_the_pool()
    {
        await using var cluster = await ServingAsync();
        cluster.Engine.InlineVolume = null;
        await Predictor(cluster, "churn@1")
            .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);

        Assert.False(Assert.Single(cluster.Engine.RanOnPool));
    }

    [Fact]
    public async Task A_batch_above_the_inline_limit_runs_off_the_thread_pool()
    {
        await using var cluster = await ServingAsync();
        cluster.Engine.InlineVolume = 1;
        var predictor = Predictor(cluster, "churn@1");
        await predictor.PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);
        await predictor.PredictAsync(TestModels.Request(1, 2, 3, 4), GrainCluster.Cancel);

        Assert.Equal([true, false], cluster.Engine.RanOnPool);
    }

    [Fact]
    public async Task Calls_beyond_the_queue_limit_are_rejected()
    {
        await using var cluster = await ServingAsync(options => options.Threads = 1);
        await PolicyAsync(cluster, new BatchingPolicy { QueueLimit = 1 });
        cluster.Engine.InlineVolume = null;
        cluster.Engine.RunGate.Reset();
        var local = Local(cluster);
        // The model is loaded first, so that every call goes straight to the threads.
        await local.GetSignatureAsync(new ModelVersionId("churn", 1), GrainCluster.Cancel);
        List<Task<InferenceResponse>> waiting = [];
        OverloadedException? rejected = null;
        // One runs and one waits. The third is rejected, or the second if the thread has not yet taken the first.
        for (var i = 0; i < 3 && rejected is null; i++)
        {
            try
            {
                var call = local
                    .PredictAsync(
                        new ModelVersionId("churn", 1),
                        TestModels.Request(1, 2),
                        GrainCluster.Cancel
                    )
                    .AsTask();
                if (call.IsFaulted)
                    await call;
                waiting.Add(call);
            }
            catch (OverloadedException error)
            {
                rejected = error;
            }
        }
        cluster.Engine.RunGate.Set();
        await Task.WhenAll(waiting);

        Assert.NotNull(rejected);
        Assert.InRange(waiting.Count, 1, 2);
    }

    [Fact]
    public async Task A_version_that_fails_to_load_is_retried_after_a_backoff()
    {
        await using var cluster = await ServingAsync();
        cluster.Engine.LoadError = new InvalidInputException("this is no model");
        var predictor = Predictor(cluster, "churn@1");
        for (var i = 0; i < 3; i++)
        {
            var error = await Assert.ThrowsAsync<UnavailableException>(() =>
                predictor.PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel)
            );
            Assert.Contains("this is no model", error.Message, StringComparison.Ordinal);
        }
        Assert.Single(cluster.Engine.LoadedOnPool);

        cluster.Engine.LoadError = null;
        cluster.Time.Advance(TimeSpan.FromSeconds(1));
        await predictor.PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);
        Assert.Single(cluster.Engine.Loads);
    }

    [Fact]
    public async Task A_missing_model_file_is_reported_without_waiting_and_loads_once_it_is_there()
    {
        await using var cluster = await ServingAsync();
        cluster.Engine.Late[TestModels.Artifact("onnx c1")] = Task.FromException(
            new ArtifactNotFoundException("It is not in the local store.")
        );
        var calls = cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<ScoringCalls>();
        var version = new ModelVersionId("churn", 1);
        var inputs = TestModels.Request(1, 2).Inputs;

        // The clock stands still, so a retry would never start. The second call arrives during the backoff delay.
        for (var i = 0; i < 2; i++)
        {
            var error = await Assert.ThrowsAsync<UnavailableException>(() =>
                calls.CallAsync(version, inputs, GrainCluster.Cancel)
            );
            Assert.Contains("Peers:Secret", error.Message, StringComparison.Ordinal);
            Assert.Equal(TimeSpan.FromMinutes(2), error.RetryAfter);
        }

        cluster.Engine.Late.Clear();
        cluster.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Single(await calls.CallAsync(version, inputs, GrainCluster.Cancel));
    }

    [Fact]
    public async Task The_least_recently_used_version_is_evicted_and_reloaded_on_demand()
    {
        await using var cluster = await ServingAsync(options => options.SessionLimit = 2);
        await RegisterAsync(cluster, "c2");
        await RegisterAsync(cluster, "c3");
        foreach (var version in (int[])[1, 2, 1, 3])
        {
            cluster.Time.Advance(TimeSpan.FromMilliseconds(1));
            await Predictor(cluster, $"churn@{version}")
                .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);
        }

        Assert.Equal([TestModels.Artifact("onnx c2").Hex], cluster.Engine.Disposals);
        await Predictor(cluster, "churn@2")
            .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);
        Assert.Equal(4, cluster.Engine.Loads.Count);
    }

    [Fact]
    public async Task A_running_call_keeps_its_model_loaded_until_it_ends()
    {
        await using var cluster = await ServingAsync(options => options.SessionLimit = 1);
        await RegisterAsync(cluster, "c2");
        cluster.Engine.InlineVolume = null;
        var local = Local(cluster);
        var first = new ModelVersionId("churn", 1);
        await local.GetSignatureAsync(first, GrainCluster.Cancel);
        cluster.Engine.RunGate.Reset();
        var call = local.PredictAsync(first, TestModels.Request(1, 2), GrainCluster.Cancel);
        await local.GetSignatureAsync(new ModelVersionId("churn", 2), GrainCluster.Cancel);
        Assert.Empty(cluster.Engine.Disposals);

        cluster.Engine.RunGate.Set();
        await call;
        Assert.Single(cluster.Engine.Disposals);
    }

    [Fact]
    public async Task Predictors_live_on_serving_silos_alone()
    {
        await using var cluster = await GrainCluster.StartAsync(
            null,
            new TestSilo("gateway", []),
            new TestSilo("serve", []),
            new TestSilo("train", ["cpu:0"])
        );
        await RegisterAsync(cluster, "c1");
        for (var i = 0; i < 10; i++)
            await Predictor(cluster, "churn@1")
                .PredictAsync(TestModels.Request(1, 2), GrainCluster.Cancel);

        foreach (var silo in cluster.Inner.Silos)
        {
            var serves = cluster.Names.IndexOf(silo.Name) == 1;
            Assert.Equal(
                serves,
                silo.ServiceProvider.GetRequiredService<ILocalPredictor>().Available
            );
        }
        Assert.Single(cluster.Engine.Loads);
    }

    [Fact]
    public async Task A_call_that_carries_too_many_bytes_is_rejected_before_it_is_sent()
    {
        await using var cluster = await ServingAsync();
        var grains = cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();
        var rows = (int)MessageSizeFilter.MaxBytes / 8 + 1;

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            grains
                .GetGrain<IPredictorGrain>("churn@1")
                .PredictAsync(TestModels.Request(new float[rows * 2]), GrainCluster.Cancel)
        );

        Assert.Contains("at most 4194304 bytes", error.Message, StringComparison.Ordinal);
    }

    private static async Task<GrainCluster> ServingAsync(Action<PredictorOptions>? configure = null)
    {
        var cluster = await GrainCluster.StartAsync(services =>
            services.Configure<PredictorOptions>(options => configure?.Invoke(options))
        );
        await RegisterAsync(cluster, "c1");
        return cluster;
    }

    private static Task<ServingPolicySnapshot> PolicyAsync(
        GrainCluster cluster,
        BatchingPolicy policy
    ) =>
        cluster
            .Grains.GetGrain<IModelServingGrain>("churn")
            .SetAsync(
                new ServingPolicyChange
                {
                    CommandId = "batching",
                    Policy = new ServingPolicy { Batching = policy },
                },
                GrainCluster.Cancel
            );

    private static Task<ModelVersionSnapshot> RegisterAsync(GrainCluster cluster, string command) =>
        cluster
            .Model("churn")
            .RegisterVersionAsync(TestModels.Registration(command), GrainCluster.Cancel);

    private static IPredictorGrain Predictor(GrainCluster cluster, string version) =>
        cluster.Grains.GetGrain<IPredictorGrain>(version);

    private static ILocalPredictor Local(GrainCluster cluster) =>
        cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<ILocalPredictor>();
}
