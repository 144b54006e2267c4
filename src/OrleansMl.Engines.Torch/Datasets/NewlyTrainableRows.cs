using System.Collections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Finds the rows of a time-split dataset that the start version held out. Later appends made them training rows.</summary>
internal static class NewlyTrainableRows
{
    /// <summary>Returns a flag for each row of the dataset; null if the dataset is not split by time.</summary>
    public static BitArray? Find(
        IDatasetReader reader,
        ModelStart start,
        DatasetManifest dataset,
        IReadOnlyList<string> shards,
        CancellationToken cancellationToken
    )
    {
        if (start.TrainedUntil is not { } trainedUntil || dataset.Splits.Time is null)
            return null;

        // Only the start's own rows count: later rows can move the first time of a group.
        var known = dataset.Shards.GetRanges(run => run.SinceVersion <= start.Dataset?.Version);
        var keys = new SplitKeys(dataset.Splits);
        foreach (var batch in keys.NeedsGroups ? known.SelectMany(Read) : [])
            keys.AddGroups(batch);

        var heldOut = new BitArray(checked((int)dataset.Rows));
        foreach (var range in known.Where(MayBeHeldOut))
        {
            var place = (int)range.Position;
            foreach (var batch in Read(range))
            {
                cancellationToken.ThrowIfCancellationRequested();
                for (var row = 0; row < batch.Rows; row++)
                    heldOut[place++] = keys.Of(batch.Columns, row).IsAfter(trainedUntil);
            }
        }
        return heldOut;

        IEnumerable<DatasetBatch> Read(ShardRange range) =>
            range.Read(reader, shards, dataset.Schema, keys.Columns);

        // A row's key is never later than its time.
        bool MayBeHeldOut(ShardRange range) =>
            range.Shard.Times is not { } times
            || times.Column != dataset.Splits.Time
            || times.Last >= trainedUntil.Time;
    }
}
