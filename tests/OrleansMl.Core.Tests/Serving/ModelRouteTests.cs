using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tests.Serving.Traffic;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Core.Tests.Serving;

public sealed class ModelRouteTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly FakeModelSource _source = new();

    private ModelRoutes Routes(
        Action<RoutingOptions>? configure = null,
        IVersionPredictor? predictor = null
    )
    {
        var options = new RoutingOptions();
        configure?.Invoke(options);
        return new ModelRoutes(
            _source,
            Options.Create(options),
            _time,
            NullLogger<ModelRoutes>.Instance,
            predictor is null ? null : new Lazy<IVersionPredictor>(predictor)
        );
    }

    private static ValueTask<RouteSnapshot> GetAsync(ModelRoutes routes, string name) =>
        routes.GetAsync(name, TestContext.Current.CancellationToken);

    private static async Task<int> LatestAsync(ModelRoutes routes, string name) =>
        (await GetAsync(routes, name)).Model.LatestVersion;

    [Fact]
    public async Task A_fresh_route_is_returned_without_a_call()
    {
        var routes = Routes();
        _source.Add("young", 1);

        for (var i = 0; i < 100; i++)
            Assert.Equal(1, await LatestAsync(routes, "young"));
        _time.Advance(TimeSpan.FromSeconds(1));
        var again = GetAsync(routes, "young");

        Assert.True(again.IsCompletedSuccessfully);
        Assert.Equal(1, (await again).Model.LatestVersion);
        Assert.Equal(1, _source.Asked("young"));
    }

    [Fact]
    public async Task A_version_that_the_cached_route_lacks_is_found_in_the_registry()
    {
        var routes = Routes();
        _source.Add("new", 1);
        var cached = await GetAsync(routes, "new");
        _source.Add("new", 2);

        var included = await routes.IncludeAsync(cached, 2, TestContext.Current.CancellationToken);

        Assert.Equal(2, VersionReferences.Resolve(included.Model, "2").Version);
        // Calls without a version stay on the cached route until the new version is warm.
        Assert.Equal(1, await LatestAsync(routes, "new"));
    }

    [Fact]
    public async Task A_stale_route_is_served_while_it_is_refreshed()
    {
        var routes = Routes();
        _source.Add("stale", 1);
        await LatestAsync(routes, "stale");
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _source.Gate = gate.Task;
        _source.Add("stale", 2);
        _time.Advance(TimeSpan.FromSeconds(1.5));

        var meanwhile = GetAsync(routes, "stale");
        Assert.True(meanwhile.IsCompletedSuccessfully);
        Assert.Equal(1, (await meanwhile).Model.LatestVersion);
        gate.SetResult();
        // Callers that join a fetch in flight share its result.
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(2, await LatestAsync(routes, "stale"));
    }

    [Fact]
    public async Task A_new_version_that_loads_for_longer_than_the_call_timeout_is_awaited()
    {
        var predictor = new SlowLoads();
        var routes = Routes(predictor: predictor);
        _source.Add("large", 1);
        await LatestAsync(routes, "large");
        _source.Add("large", 2);
        _time.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal(2, await LatestAsync(routes, "large"));

        Assert.Equal(3, predictor.Calls);
    }

    [Fact]
    public async Task An_unanswered_refresh_is_repeated_and_its_late_response_is_ignored()
    {
        var routes = Routes(options => options.WaitMilliseconds = 30_000);
        _source.Add("paused", 1);
        await LatestAsync(routes, "paused");
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _source.Gate = gate.Task;
        _time.Advance(TimeSpan.FromSeconds(5));
        var unanswered = LatestAsync(routes, "paused");
        while (_source.Asked("paused") < 2)
            await Task.Delay(
                TimeSpan.FromMilliseconds(1),
                TimeProvider.System,
                TestContext.Current.CancellationToken
            );
        _source.Gate = null;
        _source.Add("paused", 2);
        _time.Advance(TimeSpan.FromSeconds(4));

        Assert.Equal(2, await LatestAsync(routes, "paused"));

        gate.SetResult();
        Assert.Equal(2, await unanswered);
    }

    [Fact]
    public async Task An_old_route_waits_for_the_new_one()
    {
        var routes = Routes();
        _source.Add("old", 1);
        await LatestAsync(routes, "old");
        _source.Add("old", 2);
        _time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(2, await LatestAsync(routes, "old"));
    }

    [Fact]
    public async Task While_the_model_grain_is_unavailable_the_old_route_serves_up_to_its_limit()
    {
        var routes = Routes(options => options.StaleSeconds = 60);
        _source.Add("away", 1);
        await LatestAsync(routes, "away");
        _source.Fault = new TimeoutException("no answer");

        _time.Advance(TimeSpan.FromSeconds(59));
        Assert.Equal(1, await LatestAsync(routes, "away"));
        _time.Advance(TimeSpan.FromSeconds(2));
        await Assert.ThrowsAsync<TimeoutException>(() => LatestAsync(routes, "away"));
        _source.Fault = null;
        Assert.Equal(1, await LatestAsync(routes, "away"));
    }

    [Fact]
    public async Task While_the_model_is_slow_the_old_route_serves_after_a_short_wait()
    {
        var routes = Routes();
        _source.Add("slow", 1);
        await LatestAsync(routes, "slow");
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _source.Gate = gate.Task;
        _time.Advance(TimeSpan.FromSeconds(30));

        var waiting = LatestAsync(routes, "slow");
        Assert.False(waiting.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(250));

        Assert.Equal(1, await waiting);
        gate.SetResult();
    }

    [Fact]
    public async Task Many_requests_for_an_unknown_route_share_one_call()
    {
        var routes = Routes();
        _source.Add("herd", 1);
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _source.Gate = gate.Task;

        var requests = Enumerable.Range(0, 50).Select(_ => LatestAsync(routes, "herd")).ToList();
        gate.SetResult();
        await Task.WhenAll(requests);

        Assert.Equal(1, _source.Asked("herd"));
    }

    [Fact]
    public async Task A_missing_model_is_found_once_it_exists()
    {
        var routes = Routes();
        await Assert.ThrowsAsync<NotFoundException>(() => LatestAsync(routes, "later"));
        _source.Add("later", 1);

        Assert.Equal(1, await LatestAsync(routes, "later"));
    }

    [Fact]
    public async Task A_promotion_during_a_route_read_is_not_mistaken_for_a_manual_move()
    {
        var policy = new TrafficPolicy { Canary = new CanaryPolicy { Version = "2" } };
        _source.Models["churn"] = TrafficWorld.Model(champion: 1);
        _source.Policies["churn"] = new ServingPolicySnapshot
        {
            Model = "churn",
            Revision = 5,
            Policy = new ServingPolicy { Traffic = policy },
        };
        _source.BeforeTraffic = () =>
        {
            _source.Models["churn"] = TrafficWorld.Model(champion: 2);
            _source.Traffic["churn"] = new TrafficRouting
            {
                Experiment = 5,
                Policy = policy,
                Canary = new CanaryStatus
                {
                    Phase = CanaryPhase.Watching,
                    Stable = 1,
                    Candidate = 2,
                    Step = 4,
                    Share = 1,
                    Since = default,
                },
            };
        };

        var route = await GetAsync(Routes(), "churn");

        Assert.Equal([2], route.Traffic!.Versions);
        Assert.Equal(2, VersionReferences.Resolve(route.Model, "").Version);
    }

    [Fact]
    public async Task An_invalid_name_is_rejected_without_a_grain_call()
    {
        var routes = Routes();

        await Assert.ThrowsAsync<InvalidInputException>(() => LatestAsync(routes, "no name"));

        Assert.Equal(0, _source.Asked("no name"));
    }

    [Fact]
    public async Task Past_the_limit_the_oldest_routes_are_forgotten_and_fetched_again()
    {
        var routes = Routes(options => options.MaxRoutes = 10);
        for (var i = 0; i < 11; i++)
        {
            _source.Add($"limit-{i}", 1);
            await LatestAsync(routes, $"limit-{i}");
            _time.Advance(TimeSpan.FromMilliseconds(1));
        }

        await LatestAsync(routes, "limit-0");
        await LatestAsync(routes, "limit-10");

        Assert.Equal(2, _source.Asked("limit-0"));
        Assert.Equal(1, _source.Asked("limit-10"));
    }

    /// <summary>The first two calls end before the load does.</summary>
    private sealed class SlowLoads : IVersionPredictor
    {
        public int Calls { get; private set; }

        public ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken) =>
            ++Calls < 3 ? ValueTask.FromException(new TimeoutException()) : ValueTask.CompletedTask;

        public ValueTask<InferenceResponse> PredictAsync(
            ModelVersionId version,
            InferenceRequest request,
            CancellationToken cancellationToken
        ) => throw new NotSupportedException();
    }
}
