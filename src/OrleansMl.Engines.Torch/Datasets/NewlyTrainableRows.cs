using System.Collections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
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

        // Only the start's own shards count: later rows can move the first time of a group.
        var known = shards
            .Where((_, i) => dataset.Shards[i].SinceVersion <= start.Dataset?.Version)
            .ToList();
        var keys = new SplitKeys(
            dataset.Splits,
            columns => known.SelectMany(path => reader.ReadShard(path, dataset.Schema, columns))
        );

        var heldOut = new BitArray(checked((int)dataset.Rows));
        var shardStart = 0;
        for (var i = 0; i < shards.Count; shardStart += (int)dataset.Shards[i++].Rows)
        {
            if (dataset.Shards[i].SinceVersion > start.Dataset?.Version)
                continue;
            var place = shardStart;
            foreach (var batch in reader.ReadShard(shards[i], dataset.Schema, keys.Columns))
            {
                cancellationToken.ThrowIfCancellationRequested();
                for (var row = 0; row < batch.Rows; row++)
                    heldOut[place++] = keys.Of(batch.Columns, row).IsAfter(trainedUntil);
            }
        }
        return heldOut;
    }
}
