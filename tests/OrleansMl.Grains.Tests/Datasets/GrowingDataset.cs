using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Grains.Tests.Deletion;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Erasure.Datasets;

namespace OrleansMl.Grains.Tests.Datasets;

/// <summary>A dataset with two ID columns and a number, which remembers the manifests that its versions must have.</summary>
internal sealed class GrowingDataset(GrainCluster cluster, string name, int keys = 9_000)
{
    private static readonly DatasetColumn[] Schema =
    [
        new() { Name = "store", Kind = ColumnKind.Text },
        new() { Name = "product", Kind = ColumnKind.Text },
        new() { Name = "x", Kind = ColumnKind.Number },
    ];

    private readonly Random _random = new(1);
    private int _commits;

    public SortedList<int, DatasetManifest> Expected { get; } = [];

    public IDatasetGrain Grain => cluster.Dataset(name);

    public async Task AppendAsync(int rows)
    {
        var parent = Expected.Values.LastOrDefault();
        var commit = TestDatasets.Commit($"c{_commits++}", rows, parent?.Id.Version) with
        {
            Schema = Schema,
            Statistics = DatasetStatistics.Combine(parent?.Statistics ?? [], Draw(rows), new()),
            ParentErasedAt = parent?.ErasedAt,
        };
        var manifest = await GrainCluster.RetryAsync(() =>
            Grain.CommitAsync(commit, GrainCluster.Cancel)
        );
        Expected.Add(manifest.Id.Version, manifest with { Statistics = commit.Statistics });
    }

    public Task DeleteAsync(int version) =>
        GrainCluster.RetryAsync(async () =>
        {
            await Grain.PruneAsync(version);
            return Expected.Remove(version);
        });

    /// <summary>Replaces a version's lists, as an erasure does.</summary>
    public Task RewriteAsync(int version)
    {
        var before = Expected[version];
        var after = before with
        {
            Shards = [.. before.Shards.Reverse()],
            Statistics = Draw((int)before.Rows),
            ErasedAt = (before.ErasedAt ?? before.CreatedAt).AddSeconds(1),
        };
        Expected[version] = after;

        var grain = cluster.Grains.GetGrain<IDatasetErasureGrain>(name);
        return GrainCluster.RetryAsync(async () =>
        {
            var stored = await grain.GetStoredVersionAsync(version, GrainCluster.Cancel);
            await grain.ReplaceVersionAsync(after, stored!.ErasedAt, GrainCluster.Cancel);
            return true;
        });
    }

    /// <summary>Compares every version with what a new activation reads.</summary>
    public async Task AssertStoredAsync()
    {
        await cluster.DeactivateAsync(Grain);

        // A version's grain whose write has failed rejects calls until it has deactivated.
        var snapshot = await GrainCluster.RetryAsync(() => Grain.GetAsync(GrainCluster.Cancel));
        Assert.Equal(Expected.Keys, snapshot!.Versions);
        foreach (var (version, expected) in Expected)
            Assert.Equal(
                ToJson(expected),
                ToJson(
                    await GrainCluster.RetryAsync(() =>
                        Grain.GetVersionAsync(version, GrainCluster.Cancel)
                    )
                )
            );
    }

    private static string ToJson(DatasetManifest? manifest) =>
        JsonSerializer.Serialize(manifest, ContractsJson.Options);

    private IReadOnlyList<SplitStatistics> Draw(int rows)
    {
        var statistics = new DatasetStatistics(Schema, new());
        ColumnBatch[] columns =
        [
            new() { Texts = Repeat(DrawKey) },
            new() { Texts = Repeat(DrawKey) },
            new() { Numbers = Repeat(_random.NextDouble) },
        ];
        statistics.Add(new DatasetBatch(rows, Repeat(() => (byte)_random.Next(3)), columns));
        return statistics.ToStatistics();

        T[] Repeat<T>(Func<T> draw) => [.. Enumerable.Range(0, rows).Select(_ => draw())];
    }

    private string DrawKey() =>
        Contracts.Artifacts.ArtifactId.Of(BitConverter.GetBytes(_random.Next(keys))).Hex[..36];
}
