using System.Runtime.InteropServices;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Core.Tests.Serving.Traffic;

public sealed class TrafficRouterTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly TrafficCounters _counters = new();
    private readonly TrafficOptions _options = new() { ShadowQueueLimit = 2 };
    private readonly ShadowQueue _queue;
    private readonly TrafficRouter _router;

    public TrafficRouterTests()
    {
        _queue = new ShadowQueue(Options.Create(_options));
        _router = new TrafficRouter(
            _counters,
            _queue,
            new TrafficRandom(5),
            new(new(_time, Options.Create(new ClusterTokenOptions()))),
            _time
        );
    }

    [Fact]
    public void Only_calls_that_name_no_version_follow_the_traffic_policy_and_get_an_id()
    {
        var snapshot = TrafficWorld.Snapshot(TrafficWorld.Split(("2", 1)));

        var governed = _router.Route(new InferenceCall("churn", ""), snapshot);
        Assert.Equal(2, governed.Version.Version);
        Assert.Equal((2, 5L), (governed.Prediction.Version, governed.Prediction.Experiment));
        foreach (var (reference, version) in new[] { ("champion", 1), ("3", 3), ("latest", 3) })
        {
            var route = _router.Route(new InferenceCall("churn", reference), snapshot);
            Assert.Equal(version, route.Version.Version);
            Assert.True(route.Prediction.IsNone);
        }
    }

    [Fact]
    public void Calls_to_a_listed_alias_follow_the_traffic_policy_too()
    {
        var snapshot = TrafficWorld.Snapshot(
            TrafficWorld.Split(("2", 1)) with
            {
                Aliases = ["champion"],
            }
        );

        Assert.Equal(
            2,
            _router.Route(new InferenceCall("churn", "champion"), snapshot).Version.Version
        );
    }

    [Fact]
    public void The_weight_of_a_deleted_alias_goes_to_the_other_versions()
    {
        var snapshot = TrafficWorld.Snapshot(TrafficWorld.Split(("gone", 9), ("2", 1)));
        Assert.Equal(2, _router.Route(new InferenceCall("churn", ""), snapshot).Version.Version);

        var none = TrafficWorld.Snapshot(TrafficWorld.Split(("gone", 9)));
        Assert.Equal(1, _router.Route(new InferenceCall("churn", ""), none).Version.Version);
    }

    [Theory]
    [InlineData(CanaryPhase.Running, 0.25, 1, 0.25)]
    [InlineData(CanaryPhase.Promoting, 1, 1, 1)]
    [InlineData(CanaryPhase.Promoting, 1, 2, 1)]
    [InlineData(CanaryPhase.Watching, 1, 2, 1)]
    [InlineData(CanaryPhase.RollingBack, 0, 2, 0)]
    [InlineData(CanaryPhase.RollingBack, 0, 1, 0)]
    // After the canary ends, the alias decides.
    [InlineData(CanaryPhase.RolledBack, 0, 1, 0)]
    [InlineData(CanaryPhase.Promoted, 1, 1, 0)]
    public void A_canary_gets_its_share_by_phase(
        CanaryPhase phase,
        double share,
        int champion,
        double expected
    )
    {
        var snapshot = Canary(phase, share, champion);

        var second = Enumerable
            .Range(0, 4000)
            .Count(i =>
                _router.Route(new InferenceCall("churn", "", $"{i}"), snapshot).Version.Version == 2
            );

        Assert.InRange(second / 4000.0, expected - 0.04, expected + 0.04);
    }

    [Theory]
    [InlineData(CanaryPhase.Running, 0.5, 2)]
    [InlineData(CanaryPhase.Running, 0.5, 3)]
    [InlineData(CanaryPhase.Promoting, 1, 3)]
    [InlineData(CanaryPhase.Watching, 1, 1)]
    [InlineData(CanaryPhase.Watching, 1, 3)]
    [InlineData(CanaryPhase.RollingBack, 0, 3)]
    public void An_alias_moved_manually_during_a_canary_gets_all_calls(
        CanaryPhase phase,
        double share,
        int champion
    )
    {
        var snapshot = Canary(phase, share, champion);

        Assert.All(Enumerable.Range(0, 100), i =>
            Assert.Equal(
                champion,
                _router.Route(new InferenceCall("churn", "", $"{i}"), snapshot).Version.Version
            )
        );
    }

    [Fact]
    public void Calls_are_counted_once_and_only_failures_of_the_version_count_against_it()
    {
        var snapshot = TrafficWorld.Snapshot(TrafficWorld.Split(("2", 1)));
        var route = _router.Route(new InferenceCall("churn", ""), snapshot);
        var started = _router.Start();
        _time.Advance(TimeSpan.FromMilliseconds(10));
        _router.RecordSuccess(route, Request(), Response(1), started);
        _router.RecordFailure(route, Request(), new UnavailableException("broken"));
        _router.RecordFailure(route, Request(), new InvalidInputException("the caller's fault"));
        _router.RecordFailure(route, Request(), new OperationCanceledException());

        var counts = Assert.Single(_counters.Take());
        var arm = Assert.Single(counts.Arms);
        Assert.Equal((2, 2L, 1L), (arm.Version, arm.Requests, arm.Errors));
        Assert.InRange(arm.Seconds, 0.0099, 0.0101);
        Assert.InRange(LatencyHistogram.Percentile(arm.Latencies, 0.5)!.Value, 0.009, 0.011);
        Assert.Empty(_counters.Take());
    }

    [Theory]
    [InlineData(1, 0, true, 0)]
    [InlineData(0, 0, true, 1)]
    [InlineData(1, 0, false, 1)]
    [InlineData(999_999, 0, true, 0)]
    [InlineData(1_000_000, 0, true, 1)]
    [InlineData(5_000_000, 30_000_000, true, 1)]
    [InlineData(999, 1000, true, 0)]
    [InlineData(1000, 1000, true, 1)]
    public void A_call_with_too_short_a_timeout_does_not_count_against_the_version(
        long timeoutMicroseconds,
        long defaultMicroseconds,
        bool isTimeout,
        int errors
    )
    {
        var snapshot = TrafficWorld.Snapshot(TrafficWorld.Split(("2", 1)));
        snapshot = snapshot with
        {
            Serving = snapshot.Serving with
            {
                Policy = new ServingPolicy
                {
                    Batching = new BatchingPolicy
                    {
                        DefaultTimeoutMicroseconds = defaultMicroseconds,
                    },
                },
            },
        };
        var route = _router.Route(new InferenceCall("churn", ""), snapshot);

        _router.RecordFailure(
            route,
            Request() with
            {
                Parameters = new InferenceParameters { TimeoutMicroseconds = timeoutMicroseconds },
            },
            new UnavailableException("late") { IsTimeout = isTimeout }
        );

        Assert.Equal(errors, _counters.Take().Sum(counts => counts.Arms.Sum(arm => arm.Errors)));
    }

    [Fact]
    public async Task A_shadow_runs_after_the_response_and_is_compared()
    {
        var predictor = new ScriptedPredictor(_ => Response(2, 1f, 0f));
        using var stop = new CancellationTokenSource();
        Answer(Response(1, 0.25f, 0.75f));
        Answer(Response(1, 0.75f, 0.25f));
        // The queue holds two: the third is dropped, and nobody waited.
        Answer(Response(1, 0.75f, 0.25f));

        var work = Runner(predictor).RunAsync(stop.Token);
        await predictor.Answered(2);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => work);

        var tally = Assert.Single(Assert.Single(_counters.Take()).Shadows);
        Assert.Equal((1, 2), (tally.Version, tally.Shadow));
        Assert.Equal((2L, 1L, 0L), (tally.Compared, tally.Dropped, tally.Failed));
        Assert.Equal((2L, 1L), (tally.Rows, tally.AgreeingRows));
        Assert.Equal(4, tally.Numbers);
        Assert.Equal(2, tally.Distance, 1e-6);
        Assert.Equal(0.75, tally.LargestDistance, 1e-6);
    }

    [Fact]
    public async Task A_broken_shadow_is_counted_and_does_not_affect_callers()
    {
        var predictor = new ScriptedPredictor(_ => throw new UnavailableException("broken"));
        using var stop = new CancellationTokenSource();
        var memory = new TensorMemory();
        memory.Rent(8);
        Answer(Response(1, 1f, 0f), memory);

        var work = Runner(predictor).RunAsync(stop.Token);
        await predictor.Answered(1);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => work);

        var tally = Assert.Single(Assert.Single(_counters.Take()).Shadows);
        Assert.Equal((0L, 1L), (tally.Compared, tally.Failed));
        // The queue has released the request's memory, so the caller holds the last reference.
        memory.Release();
        Assert.Throws<ObjectDisposedException>(memory.Release);
    }

    [Fact]
    public void Outputs_with_another_shape_or_name_are_mismatches()
    {
        var live = Response(1, 1f, 0f).Outputs;

        Assert.True(OutputComparison.Compare(live, Response(2, 1f).Outputs).Mismatched);
        Assert.True(OutputComparison.Compare(live, [live[0] with { Name = "other" }]).Mismatched);
        Assert.True(
            OutputComparison.Compare(live, [live[0] with { Datatype = "FP64" }]).Mismatched
        );
    }

    [Fact]
    public void Labels_and_scores_must_both_agree_in_a_row()
    {
        InferenceTensor Labels(params string[] labels) =>
            new()
            {
                Name = "label",
                Datatype = "BYTES",
                Shape = [labels.Length],
                Data = labels
                    .SelectMany(label =>
                        BitConverter
                            .GetBytes((uint)label.Length)
                            .Concat(System.Text.Encoding.UTF8.GetBytes(label))
                    )
                    .ToArray(),
            };
        var found = OutputComparison.Compare(
            [Labels("cat", "dog"), Tensor([2, 2], 1, 0, 0, 1)],
            [Labels("cat", "cat"), Tensor([2, 2], 1, 0, 0, 1)]
        );

        Assert.Equal((2L, 1L), (found.Rows, found.AgreeingRows));
        Assert.Equal(0, found.Distance);
    }

    private static RouteSnapshot Canary(CanaryPhase phase, double share, int champion) =>
        TrafficWorld.Snapshot(
            new TrafficPolicy { Canary = new CanaryPolicy { Version = "2" } },
            new CanaryStatus
            {
                Phase = phase,
                Stable = 1,
                Candidate = 2,
                Step = 0,
                Share = share,
                Since = default,
            },
            champion
        );

    private void Answer(InferenceResponse response, TensorMemory? memory = null)
    {
        var snapshot = TrafficWorld.Snapshot(
            new TrafficPolicy { Shadow = new ShadowPolicy { Version = "2" } }
        );
        var route = _router.Route(new InferenceCall("churn", ""), snapshot);
        Assert.Equal(1, route.Version.Version);
        _router.RecordSuccess(route, Request() with { Memory = memory }, response, _router.Start());
    }

    private ShadowRunner Runner(IVersionPredictor predictor) =>
        new(
            _queue,
            _counters,
            predictor,
            Options.Create(_options),
            _time,
            NullLogger<ShadowRunner>.Instance
        );

    private static InferenceRequest Request() => new() { Inputs = [Tensor([1, 1], 1)] };

    private static InferenceResponse Response(int version, params float[] scores) =>
        new()
        {
            Model = "churn",
            Version = version,
            Outputs = [Tensor([1, scores.Length], scores)],
        };

    private static InferenceTensor Tensor(long[] shape, params float[] values) =>
        new()
        {
            Name = "y",
            Datatype = "FP32",
            Shape = shape,
            Data = MemoryMarshal.AsBytes(values.AsSpan()).ToArray(),
        };

    private sealed class ScriptedPredictor(Func<ModelVersionId, InferenceResponse> answer)
        : IVersionPredictor
    {
        private readonly Channel<int> _answered = Channel.CreateUnbounded<int>();

        public async Task Answered(int times)
        {
            for (var i = 0; i < times; i++)
                await _answered.Reader.ReadAsync(TestContext.Current.CancellationToken);
        }

        public async ValueTask<InferenceResponse> PredictAsync(
            ModelVersionId version,
            InferenceRequest request,
            CancellationToken cancellationToken
        )
        {
            await Task.Yield();
            try
            {
                return answer(version);
            }
            finally
            {
                _answered.Writer.TryWrite(version.Version);
            }
        }

        public ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
