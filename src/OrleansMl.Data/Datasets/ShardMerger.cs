using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Data.Datasets.Splitting;

namespace OrleansMl.Data.Datasets;

/// <summary>Carries out a <see cref="MergePlan"/>.</summary>
internal sealed class ShardMerger(
    IShardSink sink,
    ILocalArtifacts local,
    IOptions<DataOptions> options
) : IShardMerger
{
    public async Task<IReadOnlyList<DatasetShard>?> MergeAsync(
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        var limits = options.Value;
        var groups = MergePlan.Create(version, limits.MaxRowsPerShard, limits.MaxBytesPerShard);
        if (groups.Count == version.Shards.Count)
            return null;

        using var directory = new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        var files = new ShardFiles(local, sink, directory.Path, cancellationToken);
        List<DatasetShard> shards = [];
        try
        {
            foreach (var group in groups)
                shards.Add(group is [var only] ? only : await MergeAsync(group));
        }
        catch (Exception error)
            when (error
                    is ArtifactNotFoundException
                        or ArtifactCorruptException
                        or UnavailableException
            )
        {
            // An append must succeed while the silo that holds older rows is down. A later one merges them.
            return null;
        }
        return shards;

        async Task<DatasetShard> MergeAsync(DatasetShard[] group)
        {
            var merged = await files.RewriteAsync(group, version.Schema);
            return merged.WithRuns(group.GetRuns()) with { Times = JoinTimes(group) };
        }
    }

    private static TimeRange? JoinTimes(DatasetShard[] shards)
    {
        if (
            shards[0].Times?.Column is not { } column
            || shards.Any(shard => shard.Times?.Column != column)
        )
            return null;

        var times = new ShardTimes(column);
        foreach (var shard in shards)
            times.Add(shard.Times!, shard.Rows);
        return times.ToRange();
    }
}
