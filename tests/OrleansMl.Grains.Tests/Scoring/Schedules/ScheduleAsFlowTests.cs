using System.Text.Json.Nodes;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Tests.Deletion;
using OrleansMl.Grains.Tests.Operations;
using static OrleansMl.Grains.Tests.Scoring.Schedules.ScheduledCluster;

namespace OrleansMl.Grains.Tests.Scoring.Schedules;

public sealed class ScheduleAsFlowTests
{
    // The format of releases 0.1.0 and 0.2.0. The silo stopped after it recorded the firing of 00:10, and before it submitted the job.
    private const string ReleasedState = """
        {
          "spec": {
            "cron": "*/10 * * * *", "timeZone": "UTC",
            "batch": { "model": "churn", "reference": "latest", "dataset": "people", "keep": [], "prefix": "" },
            "overlap": "queue", "misfire": "fireAll", "misfireAfter": "01:00:00", "jitter": "00:00:00", "paused": false, "setBy": "ada"
          },
          "revision": 3,
          "createdAt": "2025-12-31T23:55:00+00:00",
          "cursor": "2026-01-01T00:10:00+00:00",
          "starting": { "due": "2026-01-01T00:10:00+00:00", "outcome": "starting", "at": "2026-01-01T00:10:01+00:00", "job": "nightly-20260101t001000z", "count": 1, "byHand": false, "tries": 0 },
          "job": "nightly-20260101t000000z",
          "firings": [{ "due": "2026-01-01T00:00:00+00:00", "outcome": "started", "at": "2026-01-01T00:00:01+00:00", "job": "nightly-20260101t000000z", "count": 1, "byHand": false, "tries": 0 }]
        }
        """;

    [Fact]
    public async Task A_schedule_of_an_earlier_release_continues_and_stays_readable_by_that_release()
    {
        await using var cluster = await StartAsync();
        await cluster.SetAsync(Spec);
        await cluster.Cluster.DeactivateAsync(cluster.Grain);
        cluster.Cluster.Storage.Rewrite($"batch-schedule/{Name}", _ => ReleasedState);

        var schedule = await cluster.AdvanceAsync(TimeSpan.FromMinutes(21));
        await cluster.Grain.PauseAsync(true, GrainCluster.Cancel);

        Assert.Equal(["nightly-20260101t001000z"], await cluster.JobsAsync());
        Assert.Equal(
            ["nightly-20260101t001000z", "nightly-20260101t000000z"],
            schedule.Firings.Select(firing => firing.Job)
        );
        Assert.Equal(
            (FiringOutcome.Waiting, "nightly-20260101t002000z"),
            (schedule.Pending!.Outcome, schedule.Pending.Job)
        );

        var released = JsonNode.Parse(ReleasedState)!;
        released["spec"]!["paused"] = true;
        var stored = cluster
            .Cluster.Storage.States.Select(json => JsonNode.Parse(json)!)
            .Single(state => state["cursor"] is not null);
        Assert.True(JsonNode.DeepEquals(released["spec"], stored["spec"]), $"{stored["spec"]}");
        Assert.Equal(
            $"4 {released["createdAt"]} 2026-01-01T00:20:00+00:00",
            $"{stored["revision"]} {stored["createdAt"]} {stored["cursor"]}"
        );
        Assert.Equal(
            "nightly-20260101t001000z nightly-20260101t002000z 2",
            $"{stored["job"]} {stored["waiting"]!["job"]} {stored["firings"]!.AsArray().Count}"
        );
    }

    [Fact]
    public async Task A_schedule_and_a_flow_with_the_same_name_are_independent()
    {
        await using var cluster = await StartAsync();
        var flow = cluster.Cluster.Grains.GetGrain<IFlowGrain>(Name);
        await cluster.SetAsync(Spec);

        Assert.Null(await flow.GetAsync(GrainCluster.Cancel));
        Assert.Null(cluster.Cluster.Catalog.Find(CatalogKinds.Flow, Name));

        await flow.SetAsync(
            "steps: { score: { do: score, with: { model: churn, dataset: people } } }",
            "ada",
            expected: 0,
            GrainCluster.Cancel
        );
        await flow.TrashAndPurgeAsync();
        var schedule = await cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        Assert.Equal([schedule.Job!], await cluster.JobsAsync());
        Assert.Contains(
            $"\"job\":\"{schedule.Job}\"",
            cluster.Cluster.Catalog.Find(CatalogKinds.BatchSchedule, Name)!.Summary
        );
    }
}
