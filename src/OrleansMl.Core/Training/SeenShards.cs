using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Training;

/// <summary>The rows of a dataset version that a model version has seen. A row's shard and split decide, so no values are read.</summary>
public sealed class SeenShards
{
    private readonly SeenRows _seen;
    private readonly DatasetManifest _rows;
    private readonly bool _isJoin;

    private SeenShards(SeenRows seen, DatasetManifest rows, bool isJoin)
    {
        _seen = seen;
        _rows = rows;
        _isJoin = isJoin;
    }

    /// <summary>Whether the model version may have seen any test row.</summary>
    public bool HasTestRows => _rows.Shards.Any(shard => Contains(shard, DatasetSplits.Test));

    /// <summary>Returns null if it is unknown which rows were seen, as for another dataset, or for one that was imported again.</summary>
    public static SeenShards? Of(SeenRows? seen, DatasetManifest rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        if (seen is null)
            return null;

        var isJoin = rows.Id.Name != seen.Dataset.Name;
        if (
            isJoin
            && (
                JoinedRows.SourceOf(rows)?.Name != seen.Dataset.Name
                || rows.Shards.Any(shard => shard.SourceVersion is null)
            )
        )
            return null;

        var shards = new SeenShards(seen, rows, isJoin);
        return rows.Shards.All(shards.IsLater) ? null : shards;
    }

    /// <summary>Returns whether a shard was added after the model version was trained.</summary>
    public bool IsLater(DatasetShard shard) => VersionOf(shard) > _seen.Dataset.Version;

    /// <summary>Returns whether the model version may have seen a shard's rows of a split.</summary>
    public bool Contains(DatasetShard shard, byte split)
    {
        if (IsLater(shard))
            return false;
        if (split == DatasetSplits.Train)
            return true;

        var version = VersionOf(shard);
        var isTest = split == DatasetSplits.Test;
        if (_seen.Until is not { } until)
            return !(
                version >= _seen.HeldOutFrom
                && version <= _seen.HeldOutThrough
                && (isTest || _seen.HoldsOutValidation)
            );

        var splitStart = isTest ? _rows.Splits.ValidationUntil : _rows.Splits.TrainUntil;
        return version < _seen.HeldOutFrom
            || splitStart is null
            || TrainedRows.IsAfter(until, splitStart);
    }

    // Rows that were blocked and restored may have been trained on before they were blocked.
    private int VersionOf(DatasetShard shard) =>
        _isJoin ? shard.SourceVersion!.Value : shard.GetImportVersion();
}
