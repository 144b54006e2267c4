using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Tests.Deletion;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;

namespace OrleansMl.Grains.Tests.Datasets;

public sealed class DatasetGrainTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly string _dataset = shared.NewName();

    [Fact]
    public async Task An_append_names_its_new_shards_and_keeps_its_parents()
    {
        var cluster = shared.Cluster;
        var dataset = cluster.Dataset(_dataset);

        Assert.Null(await dataset.GetAsync(GrainCluster.Cancel));
        await dataset.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        var second = await dataset.CommitAsync(
            TestDatasets.Commit("b", 50, appendTo: 1, parentRows: 100),
            GrainCluster.Cancel
        );
        var again = await dataset.CommitAsync(
            TestDatasets.Commit("b", 50, appendTo: 1, parentRows: 100),
            GrainCluster.Cancel
        );

        Assert.Equal($"{_dataset}@2", second.Id.ToString());
        Assert.Equal(second.Id, again.Id);
        Assert.Equal(1, second.Parent);
        Assert.Equal([1, 2], second.Shards.Select(shard => shard.SinceVersion));
        Assert.Equal(150, second.Rows);
        Assert.Equal(2, cluster.References.Of($"dataset/{_dataset}@2").Count);
        var row = JsonSerializer.Deserialize<DatasetSummary>(
            cluster.Catalog.Find(CatalogKinds.Dataset, _dataset)!.Summary,
            ContractsJson.Options
        )!;
        Assert.Equal((2, 2, 150L, 1), (row.LatestVersion, row.Versions, row.Rows, row.Columns));
    }

    [Fact]
    public async Task Rows_are_appended_to_the_newest_version_only_and_with_its_schema()
    {
        var cluster = shared.Cluster;
        var dataset = cluster.Dataset(_dataset);
        await dataset.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        await dataset.CommitAsync(TestDatasets.Commit("b"), GrainCluster.Cancel);

        var old = await Assert.ThrowsAsync<ConflictException>(() =>
            dataset.CommitAsync(
                TestDatasets.Commit("c", 1, appendTo: 1, parentRows: 100),
                GrainCluster.Cancel
            )
        );
        var schema = await Assert.ThrowsAsync<InvalidInputException>(() =>
            dataset.CommitAsync(
                TestDatasets.Commit("d", 1, appendTo: 2, parentRows: 100) with
                {
                    Schema = [new DatasetColumn { Name = "x", Kind = ColumnKind.Text }],
                },
                GrainCluster.Cancel
            )
        );
        var rows = await Assert.ThrowsAsync<InvalidInputException>(() =>
            dataset.CommitAsync(
                TestDatasets.Commit("e", 1, appendTo: 2, parentRows: 7),
                GrainCluster.Cancel
            )
        );

        Assert.Contains("newest version is 2", old.Message, StringComparison.Ordinal);
        Assert.Contains("'x' (Number)", schema.Message, StringComparison.Ordinal);
        Assert.Contains("101 rows", rows.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await dataset.GetAsync(GrainCluster.Cancel))!.LatestVersion);
    }

    [Fact]
    public async Task A_version_in_use_is_not_deleted_and_the_error_names_its_user()
    {
        var cluster = shared.Cluster;
        var dataset = cluster.Dataset(_dataset);
        await dataset.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        await dataset.CommitAsync(TestDatasets.Commit("b"), GrainCluster.Cancel);
        await dataset.HoldAsync(
            new DatasetHold { Holder = "run/r1", Version = 1 },
            GrainCluster.Cancel
        );

        var one = await Assert.ThrowsAsync<ConflictException>(() => dataset.PruneAsync(1));
        var all = await Assert.ThrowsAsync<ConflictException>(() => dataset.PruneAsync(null));
        await dataset.PruneAsync(2);
        await dataset.PruneAsync(2);

        Assert.Contains("run/r1", one.Message, StringComparison.Ordinal);
        Assert.Contains("run/r1", all.Message, StringComparison.Ordinal);
        Assert.Equal([1], (await dataset.GetAsync(GrainCluster.Cancel))!.Versions);
        Assert.Empty(cluster.References.Of($"dataset/{_dataset}@2"));
        Assert.NotEmpty(cluster.References.Of($"dataset/{_dataset}@1"));

        await dataset.ReleaseAsync("run/r1", GrainCluster.Cancel);
        await dataset.PruneAsync(null);
        Assert.Equal(0, (await dataset.GetAsync(GrainCluster.Cancel))!.LatestVersion);
        Assert.Null(cluster.Catalog.Find(CatalogKinds.Dataset, _dataset));
        var next = await dataset.CommitAsync(TestDatasets.Commit("c"), GrainCluster.Cancel);
        Assert.Equal(3, next.Id.Version);
        await Assert.ThrowsAsync<NotFoundException>(() =>
            dataset.HoldAsync(
                new DatasetHold { Holder = "run/r2", Version = 1 },
                GrainCluster.Cancel
            )
        );
    }

    [Fact]
    public async Task A_blocked_version_is_kept_but_is_neither_the_newest_nor_appended_to()
    {
        var cluster = shared.Cluster;
        var dataset = cluster.Dataset(_dataset);
        await dataset.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);
        var found = new DataAnomaly
        {
            Kind = AnomalyKind.FewRows,
            Text = "a row is missing",
            Blocks = true,
        };
        var blocked = await dataset.CommitAsync(
            TestDatasets.Commit("b", 50, appendTo: 1, parentRows: 100) with
            {
                Verdict = new DatasetVerdict
                {
                    Version = 0,
                    IsBlocked = true,
                    Anomalies = [found],
                },
            },
            GrainCluster.Cancel
        );
        var next = await dataset.CommitAsync(
            TestDatasets.Commit("c", 7, appendTo: 1, parentRows: 100),
            GrainCluster.Cancel
        );
        await dataset.JudgeAsync(
            new DatasetVerdict { Version = 3, IsBlocked = true },
            GrainCluster.Cancel
        );
        await cluster.DeactivateAsync(dataset);

        Assert.Equal(("a row is missing", 2), (blocked.Anomalies[0].Text, blocked.Id.Version));
        Assert.Equal((1, 107L), (next.Parent, next.Rows));
        var snapshot = (await dataset.GetAsync(GrainCluster.Cancel))!;
        Assert.Equal((1, 1), (snapshot.LatestVersion, snapshot.Latest!.Id.Version));
        Assert.Equal([1, 2, 3], snapshot.Versions);

        var blessed = await dataset.JudgeAsync(
            new DatasetVerdict
            {
                Version = 2,
                IsBlocked = false,
                By = "ada",
                Reason = "it was a holiday",
            },
            GrainCluster.Cancel
        );
        Assert.Equal(2, blessed.LatestVersion);
        // The anomalies are kept along with the override.
        Assert.Equal("a row is missing", blessed.Verdicts[0].Anomalies[0].Text);
    }

    [Fact]
    public async Task Unparsable_expectations_are_rejected_with_their_location()
    {
        var dataset = shared.Cluster.Dataset(_dataset);
        await Assert.ThrowsAsync<NotFoundException>(() =>
            dataset.ExpectAsync("min_rows: 5", GrainCluster.Cancel)
        );
        await dataset.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel);

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            dataset.ExpectAsync("min_rowz: 5", GrainCluster.Cancel)
        );
        var kept = await dataset.ExpectAsync("min_rows: 5", GrainCluster.Cancel);

        Assert.Contains("did you mean 'min_rows'", error.Message);
        Assert.Equal("min_rows: 5", kept.Expectations);
        Assert.Null((await dataset.ExpectAsync(null, GrainCluster.Cancel)).Expectations);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Repeated_commands_commit_once_and_delete_completely_whichever_write_fails(
        bool afterTheWrite
    )
    {
        var cluster = shared.Cluster;
        var struck = true;
        for (var n = 1; struck; n++)
        {
            Assert.True(n < 100, "The sweep did not come to an end.");
            var name = $"{_dataset}-{n}";
            var dataset = cluster.Dataset(name);
            cluster.Faults.Arm(n, afterTheWrite);
            var first = await GrainCluster.RetryAsync(() =>
                dataset.CommitAsync(TestDatasets.Commit("a"), GrainCluster.Cancel)
            );
            var second = await GrainCluster.RetryAsync(() =>
                dataset.CommitAsync(
                    TestDatasets.Commit("b", 5, appendTo: 1, parentRows: 100),
                    GrainCluster.Cancel
                )
            );
            await GrainCluster.RetryAsync(async () =>
            {
                await dataset.PruneAsync(1);
                return true;
            });
            struck = cluster.Faults.Struck;
            cluster.Faults.Disarm();
            await cluster.DeactivateAsync(dataset);

            Assert.Equal((1, 2), (first.Id.Version, second.Id.Version));
            var snapshot = (await dataset.GetAsync(GrainCluster.Cancel))!;
            Assert.Equal([2], snapshot.Versions);
            Assert.Equal(second.Shards, snapshot.Latest!.Shards);
            Assert.Null(await dataset.GetVersionAsync(1, GrainCluster.Cancel));
            Assert.Empty(cluster.References.Of($"dataset/{name}@1"));
            Assert.Equal(
                [TestModels.Artifact("shard a"), TestModels.Artifact("shard b")],
                second.Shards.Select(shard => shard.Artifact)
            );
            Assert.Equal(2, cluster.References.Of($"dataset/{name}@2").Count);
        }
    }
}
