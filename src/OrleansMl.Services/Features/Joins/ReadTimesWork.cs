using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Features.Segments;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Joins;

/// <summary>Finds the range of some time columns in each shard.</summary>
internal sealed class ReadTimesWork(IDatasetReader reader, ILocalArtifacts artifacts)
    : IShardWork<DatasetColumn[], DatasetShard, ReadTimes>
{
    public string Kind => "join-times";

    public Task<IShardWorker<DatasetShard, ReadTimes>> OpenAsync(
        DatasetColumn[] job,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IShardWorker<DatasetShard, ReadTimes>>(
            new ShardFunction<DatasetShard, ReadTimes>(
                async (shard, stop) =>
                {
                    using var file = await artifacts.AcquireAsync(shard.Artifact, stop);
                    return new(
                        await DedicatedThread.RunAsync(() => FindRange(file.Path, job), stop)
                    );
                }
            )
        );

    // Without any time, the range is empty and overlaps only the events of static tables.
    private TimeInterval FindRange(string path, DatasetColumn[] columns)
    {
        var first = long.MaxValue;
        var last = long.MinValue;
        foreach (
            var batch in reader.ReadShard(path, columns, [.. columns.Select(column => column.Name)])
        )
        foreach (var times in batch.Columns)
            for (var row = 0; row < batch.Rows; row++)
            {
                if (times.Missing?[row] == true)
                    continue;

                first = Math.Min(first, times.Integers![row]);
                last = Math.Max(last, times.Integers[row]);
            }
        return new(first, last);
    }
}
