using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Grains.Monitoring;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.TestSupport.Operations;
using OrleansMl.TestSupport.Serving;

namespace OrleansMl.Grains.Tests.Monitoring;

public sealed class QualityTests
{
    private static readonly WatchPolicy Policy = new()
    {
        WindowSeconds = 60,
        Quality = new QualityPolicy { WindowSeconds = 60 },
        Alerts =
        [
            new AlertRule
            {
                Name = "worse",
                Measure = WatchMeasure.Accuracy,
                Below = 0.6,
                MinimumSamples = 4,
            },
        ],
    };

    [Fact]
    public async Task Outcomes_are_joined_once_by_version_and_by_what_the_caller_named()
    {
        await using var watched = await StartAsync(Policy);
        var ids = await CallAsync(watched, "", 0.8f, 0.8f, 0.3f);
        var named = await CallAsync(watched, "stable", 0.9f);
        await FlushAsync(watched);

        var told = await TellAsync(watched, "yes", [.. ids, .. named]);
        await watched.Cluster.DeactivateAsync(watched.Watch);
        var again = await TellAsync(watched, "no", ids);

        Assert.Equal((4, 0, 0), (told.Joined, told.Repeated, told.Unknown));
        Assert.Equal((0, 3, 0), (again.Joined, again.Repeated, again.Unknown));
        var quality = (await watched.Watch.GetAsync(GrainCluster.Cancel)).Quality;
        Assert.Equal(
            [(1, null, 4L), (null, "", 3L), (null, "stable", 1L)],
            quality.Select(q => (q.Version, q.Reference, q.Total.Outcomes))
        );
        Assert.Equal(0.75, Accuracy(quality[0].Total));
        Assert.Equal(["stable"], quality[0].Aliases);
        Assert.Equal(1, Accuracy(quality[2].Total));
    }

    [Fact]
    public async Task An_outcome_that_arrives_before_its_prediction_is_stored_is_joined_at_once()
    {
        await using var watched = await StartAsync(Policy);
        var ids = await CallAsync(watched, "", 0.8f);

        watched.Cluster.Faults.Arm(1, after: true, only: "quality");
        await Assert.ThrowsAsync<UnavailableException>(() => TellAsync(watched, "yes", ids));
        watched.Cluster.Faults.Disarm();

        var early = await TellAsync(watched, "yes", ids);

        Assert.Equal(1, early.Joined);
        Assert.Equal(
            1,
            (await watched.Watch.GetAsync(GrainCluster.Cancel)).Quality[0].Total.Outcomes
        );
    }

    [Fact]
    public async Task An_early_outcome_is_joined_only_if_some_silo_has_its_row()
    {
        await using var watched = await StartAsync(Policy, silos: 2);
        for (var silo = 0; silo < 2; silo++)
        {
            var response = await watched
                .Services(silo)
                .GetRequiredService<ModelPredictor>()
                .PredictAsync(
                    new InferenceCall("churn", ""),
                    TestModels.Request(0.2f, 0.8f),
                    GrainCluster.Cancel
                );
            var id = response.PredictionId!.Value;
            var neverIssued = new PredictionId(
                id.Version,
                id.Experiment,
                id.Milliseconds,
                ~id.Number
            );
            var outcome = new OutcomeReport { Prediction = id, Label = "yes" };

            var result = await FeedbackAsync(
                watched,
                outcome with
                {
                    Row = 1,
                },
                outcome,
                outcome with
                {
                    Prediction = neverIssued,
                },
                outcome
            );

            Assert.Equal(
                (1, 1, 2),
                (result.Quality!.Joined, result.Quality.Repeated, result.Quality.Unknown)
            );
        }

        Assert.Equal(
            2,
            (await watched.Watch.GetAsync(GrainCluster.Cancel)).Quality[0].Total.Outcomes
        );
    }

    [Fact]
    public async Task A_prediction_that_can_never_be_stored_is_dropped_alone()
    {
        await using var watched = await StartAsync(Policy);
        var ids = await CallAsync(watched, "", [.. Enumerable.Repeat(0.8f, 9)]);
        watched.Cluster.Quality.Unwritable = $"{ids[3]}";

        await FlushAsync(watched);

        Assert.Equal(8, watched.Cluster.Quality.Kept);
        Assert.Equal(1, (await TellAsync(watched, "yes", ids)).Unknown);
        Assert.NotNull(watched.Services().GetRequiredService<PredictionLosses>().Problem);
    }

    [Fact]
    public async Task Predictions_beyond_the_queue_limit_are_stored_and_one_bad_outcome_fails_no_other()
    {
        await using var watched = await StartAsync(Policy, options => options.QueuedCalls = 4);
        var ids = await CallAsync(watched, "", [.. Enumerable.Repeat(0.8f, 100)]);
        await FlushAsync(watched);
        Assert.Equal(100, watched.Cluster.Quality.Kept);

        var bad = TellAsync(watched, "", ids);
        var results = await Task.WhenAll(
            ids.Select(id =>
                FeedbackAsync(
                    watched,
                    new OutcomeReport
                    {
                        Prediction = id,
                        Label = "yes",
                        Value = 1,
                    }
                )
            )
        );

        await Assert.ThrowsAsync<InvalidInputException>(() => bad);
        Assert.All(results, result =>
            Assert.Equal((1, 1), (result.Counted, result.Quality!.Joined))
        );
        var traffic = await watched
            .Cluster.Grains.GetGrain<IModelTrafficGrain>("churn")
            .GetAsync(GrainCluster.Cancel);
        Assert.Equal(100, Assert.Single(traffic.Arms).Outcomes);
    }

    [Fact]
    public async Task Serving_continues_while_the_store_fails_and_queued_predictions_survive()
    {
        await using var watched = await StartAsync(Policy, options => options.QueuedCalls = 4);
        await CallAsync(watched, "", 0.8f);
        await FlushAsync(watched);

        watched.Cluster.Faults.Down = true;
        await CallAsync(watched, "", [.. Enumerable.Repeat(0.8f, 20)]);
        watched.Cluster.Faults.Down = false;
        await FlushAsync(watched);

        Assert.Equal(1 + 4, watched.Cluster.Quality.Kept);
    }

    [Fact]
    public async Task Unknown_mismatched_and_late_outcomes_are_distinguished()
    {
        await using var watched = await StartAsync(Policy);
        var ids = await CallAsync(watched, "", 0.8f);
        await FlushAsync(watched);
        watched.Cluster.Time.Advance(TimeSpan.FromMinutes(2));
        var other = new PredictionId(1, ids[0].Experiment, ids[0].Milliseconds, 77);

        var result = await FeedbackAsync(
            watched,
            new OutcomeReport { Prediction = other, Label = "yes" },
            new OutcomeReport
            {
                Prediction = ids[0],
                Label = "yes",
                Row = 1,
            },
            new OutcomeReport
            {
                Prediction = new PredictionId(1, ids[0].Experiment, 1, 5),
                Label = "yes",
            },
            new OutcomeReport
            {
                Prediction = ids[0],
                Label = "yes",
                Value = 1,
            }
        );

        Assert.Equal((1, 1), (result.Late, result.Counted));
        Assert.Equal((1, 2), (result.Quality!.Joined, result.Quality.Unknown));
    }

    [Fact]
    public async Task Ground_truth_counts_after_weeks_although_its_reward_is_late()
    {
        await using var watched = await StartAsync(Policy);
        var id = (await CallAsync(watched, "", 0.8f))[0];
        var now = DateTimeOffset.FromUnixTimeMilliseconds(id.Milliseconds);
        var old = new PredictionId(1, id.Experiment, now.AddDays(-40).ToUnixTimeMilliseconds(), 5);
        await watched.Cluster.Quality.AddAsync(
            "churn",
            60,
            [new($"{old}", 0, 1, "", now.AddDays(-40), new() { Label = "yes" })],
            GrainCluster.Cancel
        );

        var result = await FeedbackAsync(
            watched,
            new OutcomeReport
            {
                Prediction = old,
                Label = "yes",
                Value = 1,
            }
        );

        Assert.Equal((1, 1, 0), (result.Quality!.Joined, result.Late, result.Counted));
    }

    [Fact]
    public async Task Outcomes_are_read_once_for_each_window_that_closes()
    {
        ConcurrentQueue<string> reads = new();
        var monitor = new QualityMonitor(
            new QualityReader(
                CallCounter.Wrap<IQualityStore>(new MemoryQualityStore(new FaultPlan()), reads),
                models: null!
            )
        );
        var start = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var state = new ModelWatchState();

        for (var seconds = 0; seconds < 180; seconds += 5)
            (state, _) = await monitor.CloseAsync(
                "churn",
                state,
                Policy,
                new Dictionary<string, int>(),
                start.AddSeconds(seconds),
                new WatchOptions(),
                GrainCluster.Cancel
            );

        Assert.Equal(3, reads.Count);
    }

    [Fact]
    public async Task Quality_below_its_bound_raises_an_alert_and_good_outcomes_clear_it()
    {
        await using var watched = await StartAsync(Policy);
        var bad = await CallAsync(watched, "", 0.1f, 0.2f, 0.3f, 0.4f);
        await FlushAsync(watched);
        await TellAsync(watched, "yes", bad);
        await watched.CloseAsync(() => watched.HasAlertsAsync(1, 1));

        var alert = Assert.Single(await watched.Watch.GetAlertsAsync(GrainCluster.Cancel));
        Assert.Equal(("worse", WatchMeasure.Accuracy, 0), (alert.Rule, alert.Measure, alert.Value));
        await watched.CloseAsync(() => Task.FromResult(!watched.Port.Events.IsEmpty));

        await watched.Cluster.DeactivateAsync(watched.Watch);
        var good = await CallAsync(watched, "", 0.6f, 0.7f, 0.8f, 0.9f);
        await FlushAsync(watched);
        await TellAsync(watched, "yes", good);
        await watched.CloseAsync(() => Task.FromResult(watched.Port.Events.Count == 2));

        Assert.NotNull(
            Assert.Single(await watched.Watch.GetAlertsAsync(GrainCluster.Cancel)).ClearedAt
        );
    }

    [Fact]
    public async Task Without_its_section_nothing_is_kept_and_labels_alone_are_rejected()
    {
        await using var watched = await StartAsync(Policy with { Quality = null, Alerts = [] });
        var ids = await CallAsync(watched, "", 0.8f);
        await FlushAsync(watched);

        Assert.Equal(0, watched.Cluster.Quality.Kept);
        await Assert.ThrowsAsync<ConflictException>(() => TellAsync(watched, "yes", ids));
        var valued = await FeedbackAsync(
            watched,
            new OutcomeReport
            {
                Prediction = ids[0],
                Label = "yes",
                Value = 1,
            }
        );
        Assert.Equal((1, null), (valued.Counted, valued.Quality));
    }

    private static double Accuracy(QualityReport report) =>
        report.Metrics.Single(metric => metric.Measure == WatchMeasure.Accuracy).Value;

    private static async Task<WatchedCluster> StartAsync(
        WatchPolicy policy,
        Action<WatchOptions>? configure = null,
        int silos = 1
    )
    {
        var watched = await WatchedCluster.StartAsync(
            policy,
            silos,
            signature: TestModels.Signature with
            {
                Task = "classification",
                ClassLabels = ["no", "yes"],
            },
            traffic: new TrafficPolicy { Aliases = ["stable"] },
            configure: configure
        );
        await watched
            .Cluster.Model("churn")
            .MoveAliasAsync(
                new AliasMove
                {
                    CommandId = "stable",
                    Alias = "stable",
                    Version = 1,
                },
                GrainCluster.Cancel
            );
        watched.Invalidate();
        return watched;
    }

    /// <summary>Calls the echo model with the probabilities of both classes.</summary>
    private static async Task<IReadOnlyList<PredictionId>> CallAsync(
        WatchedCluster watched,
        string reference,
        params float[] yes
    )
    {
        var models = watched.Services().GetRequiredService<ModelPredictor>();
        List<PredictionId> ids = [];
        foreach (var probability in yes)
        {
            var route = await models.RouteAsync(
                new InferenceCall("churn", reference),
                GrainCluster.Cancel
            );
            await models.PredictAsync(
                route,
                TestModels.Request(1 - probability, probability),
                GrainCluster.Cancel
            );
            ids.Add(route.Prediction);
        }
        return ids;
    }

    private static Task FlushAsync(WatchedCluster watched, int silo = 0) =>
        watched.Services(silo).GetRequiredService<PredictionLog>().FlushAsync(GrainCluster.Cancel);

    private static async Task<JoinResult> TellAsync(
        WatchedCluster watched,
        string label,
        IReadOnlyList<PredictionId> ids
    ) =>
        (
            await FeedbackAsync(
                watched,
                [.. ids.Select(id => new OutcomeReport { Prediction = id, Label = label })]
            )
        ).Quality!;

    private static Task<FeedbackResult> FeedbackAsync(
        WatchedCluster watched,
        params OutcomeReport[] outcomes
    ) =>
        watched
            .Cluster.Grains.GetGrain<IModelTrafficGrain>("churn")
            .FeedbackAsync(outcomes, GrainCluster.Cancel);
}
