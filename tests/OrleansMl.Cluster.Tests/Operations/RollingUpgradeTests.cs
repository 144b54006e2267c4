using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>Upgrades a busy cluster of the previous release. Only <c>scripts/soak upgrade</c> runs it, because it needs that release's build.</summary>
[Trait("category", "cluster")]
public sealed class RollingUpgradeTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private const string SearchId = "search";
    private const string SearchModel = "moons-found";

    // The budget, not the number of trials, ends the search, so it outlasts the old silos on a fast machine too.
    private const string Search = $$"""
        budget: 130s
        parallel: 1
        ensemble: 1
        training:
          name: {{SearchModel}}
          model: {{SearchModel}}
          dataset: {{ClusterFixture.Dataset}}@1
          input_features:
            - { name: x, type: number }
            - { name: y, type: number }
          output_features:
            - { name: side, type: category }
          trainer:
            optimizer: { type: adam, learning_rate: { from: 0.001, to: 0.1, scale: log } }
            epochs: 3
            batch_size: 64
        """;

    // With these policies a late firing still gets its own job, so every minute must have one.
    private const string Schedule = $$"""
        cron: "* * * * *"
        overlap: queue
        misfire: fire_all
        misfire_seconds: 3600
        batch:
          model: {{ClusterFixture.Model}}@1
          dataset: {{ClusterFixture.Dataset}}@1
          split: test
        """;

    private static readonly string[] Silos = ["silo-1", "silo-2", "silo-3"];

    // Several, so that some are likely to be active on each release.
    private static readonly string[] Schedules = ["north", "east", "south", "west"];
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    [Fact(Explicit = true, Timeout = 1_200_000)]
    public async Task A_rolling_upgrade_with_a_rollback_loses_no_prediction_row_task_or_firing()
    {
        var previous = ClusterFixture.PreviousRelease;
        Assert.SkipWhen(previous is null, "Run scripts/soak upgrade --from DIR.");

        try
        {
            await UpgradeAsync(previous!, TestContext.Current.CancellationToken);
        }
        finally
        {
            var folder = Path.Combine(ClusterScript.Root, "artifacts", "soak", "upgrade");
            Directory.CreateDirectory(folder);
            foreach (var silo in Silos)
                await File.WriteAllTextAsync(
                    Path.Combine(folder, $"{silo}.log"),
                    cluster.Script.Log(silo),
                    CancellationToken.None
                );
        }
    }

    private async Task UpgradeAsync(string previous, CancellationToken cancellationToken)
    {
        var client = cluster.Client;
        var previousVersion = (await client.StatusAsync(cancellationToken)).Silos[0].Version;
        var fares = new GrowingDataset(cluster, output);
        await fares.BeginOnOldSilosAsync();
        LearningModel[] learning =
        [
            new(cluster, output, isClassifier: true),
            new(cluster, output, isClassifier: false),
        ];
        await Task.WhenAll(learning.Select(model => model.BeginOnOldSilosAsync()));
        await using var predictions = CallStream.Predict(client, cluster.UndisturbedVersion);
        foreach (var name in Schedules)
            await client.Schedules.SetAsync(name, Schedule, cancellationToken: cancellationToken);
        var run = await cluster.SubmitLongAsync("across-releases", times: 5);
        await client.Work.SubmitAsync(
            "search",
            Search,
            SearchId,
            cancellationToken: cancellationToken
        );
        await cluster.AtWorkAsync(run);
        await predictions.Warm.WaitAsync(cancellationToken);

        var lastDrainAt = Now;
        foreach (var silo in Silos)
        {
            lastDrainAt = Now;
            await ReplaceAsync(silo, ClusterScript.Root, cancellationToken);
        }

        await fares.AppendOnNewSilosAsync();
        await Task.WhenAll(learning.Select(model => model.StepAsync()));

        // Rolling back the run's silo interrupts an attempt that the new release started.
        var rolledBack = ClusterFixture.SiloOf(await client.Runs.GetAsync(run, cancellationToken));
        await ReplaceAsync(rolledBack, previous, cancellationToken);
        var mixed = await client.StatusAsync(cancellationToken);
        Assert.Single(mixed.Silos, silo =>
            silo.Status == "Active" && silo.Version == previousVersion
        );
        var lateRun = await cluster.SubmitAsync("after-rollback");
        foreach (var silo in Silos.Where(silo => silo != rolledBack))
            await ReplaceAsync(silo, previous, cancellationToken);
        await fares.TrainAfterRollbackAsync();
        await Task.WhenAll(learning.Select(model => model.StepAsync()));

        foreach (var silo in Silos)
            await ReplaceAsync(silo, ClusterScript.Root, cancellationToken);

        Assert.True((await client.StatusAsync(cancellationToken)).Upgrading);
        Assert.False((await client.FinishUpgradeAsync(cancellationToken)).Upgrading);
        var finishedAt = Now;
        output.WriteLine($"{finishedAt:T} the upgrade is finished");

        await Assert.MultipleAsync(
            fares.TrainAfterFinishAsync,
            () => Task.WhenAll(learning.Select(model => model.AssertLearnsAfterFinishAsync())),
            async () =>
                AssertOutlasted("run", await AssertRunAsync(run, cancellationToken), lastDrainAt),
            () => AssertRunAsync(lateRun, cancellationToken),
            async () =>
                AssertOutlasted("search", await AssertSearchAsync(cancellationToken), lastDrainAt),
            () =>
                Task.WhenAll(
                    Schedules.Select(name =>
                        AssertFiringsAsync(name, MinuteAfter(finishedAt), cancellationToken)
                    )
                ),
            () => AssertPredictionsAsync(predictions)
        );
    }

    private Task AssertPredictionsAsync(CallStream predictions)
    {
        output.WriteLine(
            $"{predictions.Answers} predictions, {predictions.Errors.Count} errors, longest gap {predictions.LongestGap.TotalSeconds:F1} s"
        );
        Assert.Empty(predictions.Errors);
        Assert.Single(predictions.Distinct);
        return Task.CompletedTask;
    }

    private static void AssertOutlasted(
        string task,
        DateTimeOffset? endedAt,
        DateTimeOffset lastDrainAt
    ) =>
        Assert.True(
            endedAt > lastDrainAt,
            $"Inconclusive: the {task} ended at {endedAt:T}, before the last old silo was drained at {lastDrainAt:T}."
        );

    private async Task ReplaceAsync(
        string silo,
        string checkout,
        CancellationToken cancellationToken
    )
    {
        await cluster.Script.RunAsync("drain", silo);
        cluster.Script.Checkout = checkout;
        await cluster.Script.RunAsync("start", silo);

        var status = await cluster.Client.StatusAsync(cancellationToken);
        var releases = status
            .Silos.Where(member => member.Status == "Active")
            .Select(member => $"{member.Name} {member.Version}")
            .Order();
        output.WriteLine($"{Now:T} replaced {silo}: {string.Join(", ", releases)}");
    }

    /// <summary>Waits for a run, checks that it registered exactly one version, and returns when it ended.</summary>
    private async Task<DateTimeOffset?> AssertRunAsync(
        TrainingRunId id,
        CancellationToken cancellationToken
    )
    {
        var run = await cluster.WatchAsync(id, snapshot => snapshot.EndedAt is not null);
        output.WriteLine($"{run.EndedAt:T} run {id} {run.Phase}: {Describe(run.Attempts)}");
        Assert.True(run.Phase is TrainingRunPhase.Succeeded, run.Error);

        var versions = await cluster
            .Client.Models.VersionsAsync(ClusterFixture.Model, cancellationToken: cancellationToken)
            .ToListAsync(cancellationToken);
        Assert.Equal(run.Version, Assert.Single(versions, version => version.Run == id).Id);
        return run.EndedAt;
    }

    /// <summary>Waits for the search, checks that it registered exactly one version, and returns when it ended.</summary>
    private async Task<DateTimeOffset?> AssertSearchAsync(CancellationToken cancellationToken)
    {
        var search = await cluster
            .Client.Work.WatchAsync(SearchId, cancellationToken)
            .LastAsync(cancellationToken);
        output.WriteLine($"{search.EndedAt:T} search {search.Phase}: {Describe(search.Attempts)}");
        Assert.True(search.Phase is WorkPhase.Succeeded, search.Error);

        var state = JsonSerializer.Deserialize<SearchState>(search.Result!, ContractsJson.Options)!;
        output.WriteLine($"{state.Trials.Count(trial => trial.IsDone)} trials are done");
        Assert.All(state.Trials, trial => Assert.Null(trial.Error));

        var versions = await cluster
            .Client.Models.VersionsAsync(SearchModel, cancellationToken: cancellationToken)
            .ToListAsync(cancellationToken);
        Assert.Equal(state.Version, Assert.Single(versions).Id);
        return search.EndedAt;
    }

    /// <summary>Waits until a schedule has fired for <paramref name="last"/>, and checks each minute up to then.</summary>
    private async Task AssertFiringsAsync(
        string name,
        DateTimeOffset last,
        CancellationToken cancellationToken
    )
    {
        var client = cluster.Client;
        // Schedules cannot be watched. Reading one does not make it fire, so only its reminder can end this loop.
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        BatchScheduleSnapshot schedule;
        do schedule = await client.Schedules.GetAsync(name, cancellationToken);
        while (
            !schedule.Firings.Any(firing => firing.Due >= last)
            && await timer.WaitForNextTickAsync(cancellationToken)
        );

        List<string> expected = [];
        for (var due = MinuteAfter(schedule.CreatedAt); due <= last; due += Minute)
            expected.Add($"{name}-{due:yyyyMMdd}t{due:HHmmss}z");
        var firings = schedule.Firings.Where(firing => firing.Due <= last).Reverse().ToList();
        output.WriteLine(
            $"schedule {name}: {firings.Count} firings, at most {firings.Select(firing => firing.At - firing.Due).DefaultIfEmpty().Max().TotalSeconds:F1} s late"
        );
        Assert.Equal(
            expected.Select(job => $"{job} {FiringOutcome.Started}"),
            firings.Select(firing => $"{firing.Job} {firing.Outcome}")
        );

        foreach (var id in expected)
        {
            var job = await client
                .Jobs.WatchAsync(id, cancellationToken)
                .LastAsync(cancellationToken);
            Assert.True(job.Phase is InferenceJobPhase.Succeeded, $"{id}: {job.Phase} {job.Error}");
        }

        // Jobs of later minutes are left out, because the schedule continues.
        var jobs = await client
            .Jobs.ListAsync(cancellationToken: cancellationToken)
            .ToListAsync(cancellationToken);
        Assert.Equal(
            expected,
            jobs.Select(job => job.Id)
                .Where(id => id.StartsWith($"{name}-", StringComparison.Ordinal))
                .Where(id => string.CompareOrdinal(id, expected[^1]) <= 0)
                .Order(StringComparer.Ordinal)
        );
    }

    private static DateTimeOffset MinuteAfter(DateTimeOffset time) =>
        time.ToUniversalTime().AddTicks(Minute.Ticks - (time.UtcTicks % Minute.Ticks));

    private static string Describe(IEnumerable<AttemptSnapshot> attempts) =>
        string.Join(", ", attempts.Select(attempt => $"{attempt.Slot} {attempt.Outcome}"));
}
