using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Finds the rows of a time-split dataset that the start version held out. Later appends made them training rows.</summary>
internal static class NewlyTrainableRows
{
    /// <summary>Returns their positions in ascending order; none if the dataset is not split by time.</summary>
    /// <param name="maxRows">The most rows to return. They are taken from the shards with the latest times, and from the end of each.</param>
    public static long[] Find(
        IDatasetReader reader,
        ModelStart start,
        DatasetManifest dataset,
        IReadOnlyList<string> shards,
        CancellationToken cancellationToken,
        int maxRows = int.MaxValue
    )
    {
        if (start.TrainedUntil is not { } trainedUntil || dataset.Splits.Time is null)
            return [];

        // Only the start's own rows count: later rows can move the first time of a group.
        var known = dataset.Shards.GetRanges(run => run.SinceVersion <= start.Dataset?.Version);
        var keys = new SplitKeys(dataset.Splits);
        foreach (var batch in keys.NeedsGroups ? known.SelectMany(Read) : [])
            keys.AddGroups(batch);

        List<long> heldOut = [];
        var newestFirst = known
            .Where(MayBeHeldOut)
            .Reverse()
            .OrderByDescending(range => range.Shard.Times?.Last);
        foreach (var range in newestFirst.TakeWhile(_ => heldOut.Count < maxRows))
            heldOut.AddRange(FindHeldOut(range).TakeLast(maxRows - heldOut.Count));
        return [.. heldOut.Order()];

        List<long> FindHeldOut(ShardRange range)
        {
            List<long> places = [];
            var first = range.Position;
            foreach (var batch in Read(range))
            {
                cancellationToken.ThrowIfCancellationRequested();
                for (var row = 0; row < batch.Rows; row++)
                {
                    if (keys.Of(batch.Columns, row).IsAfter(trainedUntil))
                        places.Add(first + row);
                }
                first += batch.Rows;
            }
            return places;
        }

        IEnumerable<DatasetBatch> Read(ShardRange range) =>
            range.Read(reader, shards, dataset.Schema, keys.Columns);

        // A row's key is never later than its time.
        bool MayBeHeldOut(ShardRange range) =>
            range.Shard.Times is not { } times
            || times.Column != dataset.Splits.Time
            || times.Last >= trainedUntil.Time;
    }
}
