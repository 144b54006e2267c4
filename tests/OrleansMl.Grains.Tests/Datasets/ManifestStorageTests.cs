using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Datasets;
using OrleansMl.Grains.Tests.Deletion;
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
        await dataset.PruneAsync(256);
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
    public async Task A_manifest_holds_thousands_of_long_values()
    {
        var dataset = new GrowingDataset(Cluster, _name);
        await dataset.AppendAsync(100_000);

        await dataset.AssertStoredAsync();
        Assert.InRange(dataset.Expected[1].Statistics[0].Columns[0].Values.Count, 8_000, 9_000);
    }

    [Fact]
    public async Task Whole_manifests_with_shared_file_lists_can_be_appended_to_rewritten_and_deleted()
    {
        var dataset = new GrowingDataset(Cluster, _name);
        for (var i = 0; i < 4; i++)
            await dataset.AppendAsync(10);
        await StoreWholeManifestsAsync(dataset);
        await dataset.AssertStoredAsync();

        await dataset.RewriteAsync(2);
        await dataset.AssertStoredAsync();
        await dataset.AppendAsync(10);
        await dataset.RewriteAsync(4);
        await dataset.DeleteAsync(3);

        await dataset.AssertStoredAsync();
        Assert.Equal(0, Cluster.Storage.SizeOf($"dataset-files/{_name}"));
    }

    /// <summary>Stores the dataset as releases up to 0.7.0 did. All versions but the first share their file lists.</summary>
    private async Task StoreWholeManifestsAsync(GrowingDataset dataset)
    {
        var manifests = dataset.Expected.Values;
        await Cluster.DeactivateAsync(dataset.Grain);
        Store(
            $"dataset/{_name}",
            new DatasetState
            {
                LastVersion = manifests.Count,
                Versions =
                [
                    .. manifests.Select(each => DatasetVersionEntry.Of(each, verdict: null)),
                ],
            }
        );

        foreach (var manifest in manifests)
        {
            await Cluster.DeactivateAsync(
                Cluster.Grains.GetGrain<IDatasetVersionGrain>($"{manifest.Id}")
            );
            Store(
                $"dataset-version/{manifest.Id}",
                manifest.Parent is null
                    ? new DatasetVersionState { Manifest = manifest }
                    : new() { Manifest = manifest with { Shards = [] }, SharesFiles = true }
            );
        }

        var shards = new SharedLists<DatasetShard>
        {
            Items = [.. manifests[^1].Shards],
            Slices = manifests
                .Skip(1)
                .ToDictionary(each => each.Id.Version, each => new[] { 0, each.Shards.Count }),
        };
        await Cluster.Storage.WriteStateAsync(
            "dataset-files",
            GrainId.Create("dataset-files", _name),
            new GrainState<DatasetFilesState>(new() { Shards = shards })
        );

        void Store<T>(string grain, T state) =>
            Cluster.Storage.Rewrite(grain, _ =>
                JsonSerializer.Serialize(state, ContractsJson.Options)
            );
    }
}
