using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Shards;

/// <summary>
/// Chooses adjacent shards to merge. A merge takes at least eight, of which none has more than a third of the rows. So a row's shard at least
/// triples each time that it is rewritten, which happens a logarithmic number of times.
/// </summary>
public sealed class MergePlan
{
    private const int MinShards = 8;
    private const int MinGrowth = 3;

    /// <summary>Bounds one append's work in a dataset that has never been merged.</summary>
    private const int MaxShardsAtOnce = 1_024;

    /// <summary>An append rewrites the shards that a time boundary crosses, so those ahead of it stay small beside the held-out rows.</summary>
    private const int MinHeldOutShards = 32;

    private readonly IReadOnlyList<DatasetShard> _shards;
    private readonly long _maxBytes;
    private readonly List<Group> _groups;

    private MergePlan(DatasetManifest version, long maxRows, long maxBytes)
    {
        _shards = version.Shards;
        _maxBytes = maxBytes;
        var heldOut = version
            .Statistics.Where(split => split.Split != DatasetSplits.Names[DatasetSplits.Train])
            .Sum(split => split.Rows);
        _groups =
        [
            .. _shards.Select(
                (shard, i) => new Group(i, 1, shard.Rows, shard.Bytes, LimitOf(shard))
            ),
        ];

        long LimitOf(DatasetShard shard) =>
            shard.Times?.Last > version.Splits.TrainUntil?.Time && shard.Times!.Missing < shard.Rows
                ? Math.Min(maxRows, heldOut / MinHeldOutShards)
                : maxRows;
    }

    /// <summary>Divides a version's shards into groups that become one shard each, in order. Most groups are a single shard.</summary>
    /// <param name="maxRows">The most rows in a merged shard. One plan rewrites at most twice as many.</param>
    /// <param name="maxBytes">The most bytes in a merged shard.</param>
    public static IReadOnlyList<DatasetShard[]> Create(
        DatasetManifest version,
        long maxRows,
        long maxBytes
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        var plan = new MergePlan(version, maxRows, maxBytes);
        while (plan.HasCapacity(maxRows) && plan.TryMerge()) { }
        return plan._groups.ConvertAll(group =>
            version.Shards.Skip(group.First).Take(group.Shards).ToArray()
        );
    }

    private bool HasCapacity(long maxRows)
    {
        var merged = _groups.FindAll(group => group.Shards > 1);
        return merged.Sum(group => group.Rows) < maxRows
            && merged.Sum(group => group.Bytes) < _maxBytes
            && merged.Sum(group => group.Shards) < MaxShardsAtOnce;
    }

    private bool TryMerge()
    {
        for (var last = _groups.Count - 1; last >= MinShards - 1; last--)
        {
            var merged = _groups[last];
            var largest = merged.Rows;
            for (
                var first = last - 1;
                first >= 0 && Join(_groups[first], merged) is { } more;
                first--
            )
            {
                merged = more;
                largest = Math.Max(largest, _groups[first].Rows);
                var count = last - first + 1;
                if (count < MinShards || MinGrowth * largest > merged.Rows)
                    continue;

                _groups.RemoveRange(first, count);
                _groups.Insert(first, merged);
                return true;
            }
        }
        return false;
    }

    private Group? Join(Group left, Group right)
    {
        var joined = new Group(
            left.First,
            left.Shards + right.Shards,
            left.Rows + right.Rows,
            left.Bytes + right.Bytes,
            Math.Min(left.MaxRows, right.MaxRows)
        );
        var fits =
            joined.Rows <= joined.MaxRows
            && joined.Bytes <= _maxBytes
            && joined.Shards <= MaxShardsAtOnce;
        return fits && HaveSameUnits(_shards[left.First], _shards[right.First]) ? joined : null;
    }

    private static bool HaveSameUnits(DatasetShard left, DatasetShard right) =>
        (left.Units?.Count ?? 0) == (right.Units?.Count ?? 0)
        && left.Units?.All(unit => right.Units!.GetValueOrDefault(unit.Key) == unit.Value)
            is not false;

    private sealed record Group(int First, int Shards, long Rows, long Bytes, long MaxRows);
}
