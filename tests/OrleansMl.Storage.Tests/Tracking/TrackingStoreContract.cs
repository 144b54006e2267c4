using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Tracking;

public abstract partial class TrackingStoreContract(
    DatabaseProvider provider,
    PostgresServer postgres
) : DatabaseTest(provider, postgres)
{
    private ITrackingStore Store => Get<ITrackingStore>();

    [Fact]
    public async Task A_repeated_batch_is_stored_once_and_every_number_round_trips()
    {
        double[] values =
        [
            double.NaN,
            double.PositiveInfinity,
            double.NegativeInfinity,
            double.Epsilon,
            -double.MaxValue,
            0,
            -0.1,
        ];
        var batch = new RunBatch
        {
            Metrics =
            [
                .. values.Select(
                    (value, i) => new TrackedMetric("loss", value, i, Step: -i) { ModelId = "m-1" }
                ),
            ],
            Params = [new("long", new string('é', 9000)), new("empty", "")],
            Tags = [new("t", "1"), new("t", "2"), new(TrackingTags.RunName, "renamed")],
            Datasets =
            [
                new("z", "1", "local", "{}") { Tags = [new(TrackingTags.DatasetContext, "train")] },
                new("a", "1", "local", "{}"),
            ],
            Models = [new("m-2", IsOutput: true, 3), new("m-1", IsOutput: false)],
            Status = TrackedRunStatus.Failed,
            EndTime = 9,
        };

        await Store.CreateRunAsync(Info("a"), batch, Token);
        await Task.WhenAll(
            Store.LogAsync("a", batch, Token),
            Store.CreateRunAsync(Info("a"), batch, Token)
        );

        var run = await GetAsync("a");
        Assert.Equal(
            Info("a") with
            {
                Name = "renamed",
                Status = TrackedRunStatus.Failed,
                EndTime = 9,
            },
            run.Info
        );
        Assert.Equal([new TrackedMetric("loss", double.NaN, 0, 0)], run.Metrics);
        Assert.Equal(batch.Params.Reverse(), run.Params);
        Assert.Equal([new(TrackingTags.RunName, "renamed"), new("t", "2")], run.Tags);
        Assert.Equal(["z", "a"], run.Datasets.Select(dataset => dataset.Name));
        Assert.Equal(batch.Models, run.Models);
        Assert.Equal(
            [new(0, "a", "1", null), new(0, "z", "1", "train")],
            await Store.ListDatasetsAsync([0], 10, Token)
        );

        var first = await Store.GetMetricHistoryAsync("a", "loss", 0, 4, Token);
        var second = await Store.GetMetricHistoryAsync(
            "a",
            "loss",
            first.NextOffset!.Value,
            3,
            Token
        );
        Assert.Equal(values, first.Items.Concat(second.Items).Select(point => point.Value));
        Assert.Null(second.NextOffset);
        Assert.Equal(
            [-6, -5, -4, -3, -2, -1, 0],
            await Store.GetMetricStepsAsync("a", "loss", Token)
        );
        Assert.Equal(
            [-0.1, double.NaN],
            (await Store.GetMetricAtStepsAsync("a", "loss", [0, -6], 10, Token)).Select(point =>
                point.Value
            )
        );
        Assert.Equal(
            batch.Metrics.Select(point => point with { RunId = "a" }),
            await Store.ListModelMetricsAsync("default", ["m-1"], Token)
        );
        Assert.Empty(await Store.ListModelMetricsAsync("shop", ["m-1"], Token));
    }

    [Fact]
    public async Task Of_concurrent_batches_on_two_silos_only_those_with_the_winning_parameter_write_anything()
    {
        await using var otherSilo = Db.Build();
        ITrackingStore[] stores = [Store, otherSilo.GetRequiredService<ITrackingStore>()];
        await Store.CreateRunAsync(Info("a"), new(), Token);

        var errors = await Task.WhenAll(
            Enumerable
                .Range(0, 60)
                .Select(i =>
                    Record
                        .ExceptionAsync(() =>
                            stores[i % 2]
                                .LogAsync(
                                    "a",
                                    new()
                                    {
                                        Params = [new("depth", $"{i % 3}")],
                                        Metrics = [new("loss", i % 3, 1, i)],
                                    },
                                    Token
                                )
                        )
                        .AsTask()
                )
        );

        var run = await GetAsync("a");
        var accepted = Enumerable
            .Range(0, 60)
            .Where(i => $"{i % 3}" == run.Params[0].Value)
            .Select(i => (long)i)
            .ToList();
        Assert.Equal(40, errors.OfType<InvalidInputException>().Count());
        Assert.All(accepted, i => Assert.Null(errors[i]));
        Assert.Equal(accepted, await Store.GetMetricStepsAsync("a", "loss", Token));
        Assert.Equal(accepted[^1], run.Metrics[0].Step);
    }

    [Fact]
    public async Task Deleted_runs_can_be_restored_until_they_are_purged()
    {
        var experiment = (
            await Store.CreateExperimentAsync("shop", "shop.Churn", null, [new("Team", "a")], Token)
        )!;
        var batch = new RunBatch
        {
            Metrics = [new("loss", 1, 1, 1) { ModelId = "m-1" }],
            Datasets = [new("d", "1", "", "")],
            Models = [new("m-1", true)],
        };
        await Store.CreateRunAsync(Info("a", experiment.Id), batch, Token);
        await Store.CreateRunAsync(Info("kept"), new() { Metrics = [new("loss", 1, 1, 1)] }, Token);

        await Store.SetExperimentDeletedAsync(experiment.Id, true, Token);
        await Get<ITrackingRetention>()
            .PurgeAsync(TimeProvider.System.GetUtcNow().AddDays(-1), Token);

        await Assert.ThrowsAsync<InvalidInputException>(() => Store.LogAsync("a", batch, Token));
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            Store.CreateRunAsync(Info("b", experiment.Id), batch, Token)
        );
        Assert.Null(await Store.CreateExperimentAsync("shop", "shop.Churn", null, [], Token));
        Assert.Single(
            (
                await Store.SearchRunsAsync(
                    new([experiment.Id]) { View = LifecycleView.DeletedOnly },
                    Token
                )
            ).Items
        );

        await Store.SetExperimentDeletedAsync(experiment.Id, false, Token);
        await Store.ChangeRunTagAsync("a", "t", old => $"{old}x", Token);
        await Store.SetExperimentTagAsync(experiment.Id, "Team", "b", Token);
        Assert.False(await Store.RenameExperimentAsync(experiment.Id, "shop.Default", Token));
        Assert.Equal("b", (await Store.ListExperimentsAsync(["shop"], Token))[1].Tags["Team"]);
        Assert.Contains(new("t", "x"), (await GetAsync("a")).Tags);

        await Store.SetExperimentDeletedAsync(experiment.Id, true, Token);
        await Get<ITrackingRetention>()
            .PurgeAsync(TimeProvider.System.GetUtcNow().AddDays(1), Token);

        await Assert.ThrowsAsync<NotFoundException>(() =>
            Store.SetRunDeletedAsync("a", false, Token)
        );
        Assert.NotNull(await Store.CreateExperimentAsync("shop", "shop.Churn", null, [], Token));
        foreach (
            var (table, rows) in new[]
            {
                ("run_point", 1L),
                ("run_metric", 1),
                ("run_value", 1),
                ("run_dataset", 0),
                ("run_model", 0),
                ("model_point", 0),
            }
        )
            Assert.Equal(
                rows,
                await Get<Database>()
                    .ScalarAsync("count", $"SELECT count(*) FROM oml_{table}", Token)
            );
    }

    private static TrackedRunInfo Info(string id, long experiment = 0) =>
        new()
        {
            Id = id,
            ExperimentId = experiment,
            Project = "default",
            Name = id,
            ArtifactUri = "",
            StartTime = 1,
        };

    private async Task<TrackedRun> GetAsync(string id) =>
        Assert.Single(await Store.GetRunsAsync([id, "missing"], Token));
}
