using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Tests.Datasets;

public sealed class ManifestStorageTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly string _name = shared.NewName();

    private GrainCluster Cluster => shared.Cluster;

    [Fact]
    public async Task Small_appends_store_little_each_and_keep_the_state_small()
    {
        const int Appends = 300;
        var dataset = new GrowingDataset(Cluster, _name, keys: 500);
        await dataset.AppendAsync(2_000);
        var before = Cluster.Storage.States.Sum(state => state.Length);

        for (var i = 0; i < Appends; i++)
            await dataset.AppendAsync(20);

        var added = Cluster.Storage.States.Sum(state => state.Length) - before;
        Assert.InRange(added / Appends, 1, 4_000);
        Assert.InRange(Cluster.Storage.SizeOf($"dataset/{_name}"), 1, 10_000);
    }

    [Fact]
    public async Task Appends_continue_beyond_a_thousand_versions()
    {
        var dataset = Cluster.Dataset(_name);
        await dataset.CommitAsync(TestDatasets.Commit("first", rows: 1), GrainCluster.Cancel);
        for (var version = 1; version <= 1_000; version++)
            await dataset.CommitAsync(
                TestDatasets.Commit($"c{version}", rows: 1, version, version),
                GrainCluster.Cancel
            );

        // Version 256 is the base of versions 257, 272 and 512.
        await dataset.DeleteAsync(256, GrainCluster.Cancel);
        await Cluster.DeactivateAsync(dataset);

        foreach (var version in new[] { 1, 257, 272, 1_001 })
        {
            var manifest = await dataset.GetVersionAsync(version, GrainCluster.Cancel);
            Assert.Equal(
                Enumerable.Range(1, version),
                manifest!.Shards.Select(shard => shard.SinceVersion)
            );
        }
    }

    [Fact]
    public async Task Every_version_stays_whole_through_random_deletions_erasures_and_failed_writes()
    {
        var random = new Random(1);
        var dataset = new GrowingDataset(Cluster, _name, keys: 20);
        for (var i = 0; i < 20; i++)
            await dataset.AppendAsync(5);

        for (var step = 0; step < 90; step++)
        {
            var versions = dataset.Expected.Keys;
            var version = versions[step % 5 == 0 ? 0 : random.Next(versions.Count)];
            Cluster.Faults.Arm(random.Next(1, 8), after: random.Next(2) == 0);
            await (
                (step % 3) switch
                {
                    0 => dataset.AppendAsync(5),
                    1 => dataset.DeleteAsync(version),
                    _ => dataset.RewriteAsync(version),
                }
            );
            Cluster.Faults.Disarm();
            await dataset.AssertStoredAsync();
        }
    }

    [Fact]
    public async Task A_trashed_version_outlives_its_base_and_the_catalog_shows_the_newest_version()
    {
        var dataset = new GrowingDataset(Cluster, _name);
        for (var i = 0; i < 4; i++)
            await dataset.AppendAsync(10);
        var trash = dataset.Grain.AsReference<ITrashableGrain>();

        var blocked = new DatasetVerdict { Version = 2, IsBlocked = true };
        await dataset.Grain.JudgeAsync(blocked, GrainCluster.Cancel);

        await trash.TrashAsync(2, force: true, "test", GrainCluster.Cancel);
        await dataset.DeleteAsync(1);
        await trash.RestoreAsync(2, "test", GrainCluster.Cancel);
        await dataset.DeleteAsync(4);

        await dataset.AssertStoredAsync();
        var snapshot = await dataset.Grain.GetAsync(GrainCluster.Cancel);
        Assert.True(Assert.Single(snapshot!.Verdicts).IsBlocked);
        var row = Cluster.Catalog.Find(CatalogKinds.Dataset, _name)!;
        var summary = JsonSerializer.Deserialize<DatasetSummary>(
            row.Summary,
            ContractsJson.Options
        )!;
        Assert.Equal((3, 30L, 3), (summary.LatestVersion, summary.Rows, summary.Columns));
    }

    [Fact]
    public async Task The_compact_form_begins_when_the_upgrade_is_finished_and_holds_thousands_of_long_values()
    {
        var upgrade = new Upgrade();
        await using var cluster = await GrainCluster.StartAsync(services =>
            services.AddSingleton<IClusterUpgrade>(upgrade)
        );
        var dataset = new GrowingDataset(cluster, _name);
        for (var i = 0; i < 12; i++)
            await dataset.AppendAsync(10);

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            dataset.AppendAsync(100_000)
        );
        Assert.Contains("oml upgrade finish", error.Message);
        Assert.All(
            cluster.Storage.States,
            state => Assert.DoesNotMatch("packed|versionRanges", Encoding.UTF8.GetString(state))
        );

        await upgrade.FinishAsync(GrainCluster.Cancel);
        await dataset.AppendAsync(100_000);
        await dataset.RewriteAsync(12);
        await dataset.DeleteAsync(12);

        await dataset.AssertStoredAsync();
        Assert.InRange(dataset.Expected[13].Statistics[0].Columns[0].Values.Count, 8_000, 9_000);
    }

    private sealed class Upgrade : IClusterUpgrade
    {
        private volatile bool _isFinished;

        public Task<bool> IsOpenAsync(CancellationToken cancellationToken) =>
            Task.FromResult(!_isFinished);

        public Task FinishAsync(CancellationToken cancellationToken)
        {
            _isFinished = true;
            return Task.CompletedTask;
        }
    }
}
