using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Core.Training;

/// <summary>The rows of a dataset version that a model version has seen. A row's run and split decide, so no values are read.</summary>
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
    public bool HasTestRows => _rows.Shards.GetRuns().Any(run => Contains(run, DatasetSplits.Test));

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
                || rows.Shards.GetRuns().Any(run => run.SourceVersion is null)
            )
        )
            return null;

        var shards = new SeenShards(seen, rows, isJoin);
        return rows.Shards.GetRuns().All(shards.IsLater) ? null : shards;
    }

    /// <summary>Returns whether rows were added after the model version was trained.</summary>
    public bool IsLater(RowRun run) => VersionOf(run) > _seen.Dataset.Version;

    /// <summary>Returns whether the model version may have seen a run's rows of a split.</summary>
    public bool Contains(RowRun run, byte split)
    {
        if (IsLater(run))
            return _seen.IncludesOpenRows && split == DatasetSplits.Train;
        if (split == DatasetSplits.Train)
            return true;

        var version = VersionOf(run);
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
    private int VersionOf(RowRun run) =>
        _isJoin ? run.SourceVersion!.Value : run.GetImportVersion();
}
