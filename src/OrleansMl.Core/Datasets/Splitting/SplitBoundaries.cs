using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>
/// Chooses where the training and validation splits end. Boundaries only move forward, so a row that was used for
/// training never becomes a validation or test row. Not thread-safe.
/// </summary>
/// <param name="policy">The policy, with the boundaries so far if there are any.</param>
public sealed class SplitBoundaries(SplitPolicy policy)
{
    /// <summary>Beyond this many rows, the boundaries are chosen on an evenly spaced sample.</summary>
    private const int MaxSample = 1 << 20;

    /// <summary>Many small appends grow a holdout split to this size, up to its fraction of all rows.</summary>
    private const int SufficientRows = 1_000;

    private readonly List<SplitKey> _sample = [];
    private readonly List<double> _cuts = [];
    private List<(double Last, long Rows)> _unread = [];
    private long _stride = 1;
    private long _candidates;
    private long _addedRows;
    private SplitKey _last = SplitKey.Missing;

    private double TrainedUntil => policy.TrainUntil?.Time ?? double.MinValue;

    /// <summary>Counts a row.</summary>
    /// <param name="isAdded">Whether the new version adds it.</param>
    public void Add(SplitKey key, bool isAdded)
    {
        if (key == SplitKey.Missing)
            return;
        if (isAdded)
            _addedRows++;
        if (policy.TrainUntil is { } trained && !key.IsAfter(trained))
            return;

        if (key.IsAfter(_last.ToBoundary()))
            _last = key;
        if (_candidates++ % _stride == 0)
            _sample.Add(key);
        if (_sample.Count < MaxSample)
            return;

        var kept = _sample.Where((_, index) => index % 2 == 0).ToList();
        _sample.Clear();
        _sample.AddRange(kept);
        _stride *= 2;
    }

    /// <summary>Returns whether a shard has both training rows and later ones, so that its range does not give the number of either.</summary>
    public bool Straddles(TimeRange times)
    {
        ArgumentNullException.ThrowIfNull(times);
        return times.First <= TrainedUntil && times.Last > TrainedUntil;
    }

    /// <summary>Returns the policy with its new boundaries.</summary>
    /// <param name="before">The splits of the version that is appended to; empty for a first import.</param>
    /// <param name="unread">
    /// Existing shards whose rows were not counted, in a split by time alone. The result is exact if <see cref="FindNeededTimes"/> then selects none of them.
    /// </param>
    public SplitPolicy Choose(
        IReadOnlyList<SplitStatistics> before,
        IEnumerable<DatasetShard>? unread = null
    )
    {
        ArgumentNullException.ThrowIfNull(before);
        _cuts.Clear();
        _unread =
        [
            .. (unread ?? [])
                .Where(IsHeldOut)
                .Select(shard => (shard.Times!.Last, shard.Rows - shard.Times.Missing)),
        ];

        // Without a time column nothing grows old: groups stay where they are.
        if (_sample.Count + _unread.Count == 0 || policy is { Time: null, TrainUntil: not null })
            return policy;

        var validation = Wanted(policy.Validation, DatasetSplits.Validation, before);
        var test = Wanted(policy.Test, DatasetSplits.Test, before);

        // Preferred: hash ranges that do not depend on the rows, or boundaries between two timestamps.
        var preferred = policy.Time is null
            ? policy with
            {
                TrainUntil = new SplitBoundary(0, 1 - policy.Test - policy.Validation),
                ValidationUntil = new SplitBoundary(0, 1 - policy.Test),
            }
            : Cut(key => key with { Group = 1 }, validation, test);
        if (policy.Group is null)
            return preferred;

        var sizes = _sample.CountBy(key => key.SplitIn(preferred)).ToDictionary();
        var fits =
            IsNear(sizes.GetValueOrDefault(DatasetSplits.Validation) * _stride, validation)
            && IsNear(sizes.GetValueOrDefault(DatasetSplits.Test) * _stride, test)
            && (sizes.ContainsKey(DatasetSplits.Train) || policy.TrainUntil is not null);
        return fits ? preferred : Cut(key => key, validation, test);
    }

    /// <summary>
    /// Returns a test for the shards that the last choice depends on row by row. A cut depends on the number of later rows, and on the
    /// rows at the two times on either side of it.
    /// </summary>
    public Func<DatasetShard, bool> FindNeededTimes(IEnumerable<DatasetShard> shards)
    {
        var starts = shards.Where(IsHeldOut).Select(shard => shard.Times!.First).ToList();
        var gaps = _cuts.ConvertAll(cut =>
            (From: cut, To: starts.Where(start => start > cut).DefaultIfEmpty(cut).Min())
        );
        return shard =>
            IsHeldOut(shard)
            && gaps.Exists(gap => shard.Times!.First <= gap.To && shard.Times.Last >= gap.From);
    }

    private bool IsHeldOut(DatasetShard shard) =>
        shard.Times is { } times && times.Missing < shard.Rows && times.First > TrainedUntil;

    /// <summary>Returns the distinct keys in order, with their numbers of rows. An unread shard counts at its last time.</summary>
    private List<(SplitKey Key, long Rows)> CountKeys(Func<SplitKey, SplitKey> coarsen)
    {
        if (policy.Group is not null)
            return
            [
                .. _sample
                    .CountBy(coarsen)
                    .OrderBy(pair => (pair.Key.Time, pair.Key.Group))
                    .Select(pair => (pair.Key, pair.Value * _stride)),
            ];

        // Sorting plain numbers is several times faster than counting keys.
        double[] times =
        [
            .. _sample.Select(key => key.Time),
            .. _unread.Select(shard => shard.Last),
        ];
        long[] rows =
        [
            .. Enumerable.Repeat(_stride, _sample.Count),
            .. _unread.Select(shard => shard.Rows),
        ];
        Array.Sort(times, rows);

        List<(SplitKey Key, long Rows)> keys = new(times.Length);
        for (var i = 0; i < times.Length; i++)
        {
            if (i > 0 && times[i] == times[i - 1])
                keys[^1] = (keys[^1].Key, keys[^1].Rows + rows[i]);
            else
                keys.Add((coarsen(new(times[i], 0)), rows[i]));
        }
        return keys;
    }

    private static bool IsNear(long rows, double wanted) =>
        rows >= wanted / 2 && rows <= wanted * 2;

    private static SplitBoundary Later(SplitBoundary? before, SplitKey key) =>
        before is null || key.IsAfter(before) ? key.ToBoundary() : before;

    private double Wanted(double fraction, byte split, IReadOnlyList<SplitStatistics> before)
    {
        if (fraction == 0)
            return 0;
        var had = before.FirstOrDefault(s => s.Split == DatasetSplits.Names[split])?.Rows ?? 0;
        var ofAll = fraction * (before.Sum(s => s.Rows) + _addedRows);
        return Math.Max(Math.Max(had, fraction * _addedRows), Math.Min(ofAll, SufficientRows));
    }

    private SplitPolicy Cut(Func<SplitKey, SplitKey> coarsen, double validation, double test)
    {
        var keys = CountKeys(coarsen);
        // A first import needs training rows; an append has them already.
        var first = policy.TrainUntil is null ? 1 : 0;
        var keptForValidation = validation > 0 && keys.Count - first >= 2 ? 1 : 0;
        var testStart = Take(keys.Count, test, first + keptForValidation);
        var validationStart = Take(testStart, validation, first);
        _cuts.AddRange(KeyBefore(validationStart).Time, KeyBefore(testStart).Time);

        return policy with
        {
            TrainUntil = Later(policy.TrainUntil, KeyBefore(validationStart)),
            ValidationUntil = Later(policy.ValidationUntil, KeyBefore(testStart)),
        };

        // Walks back over whole keys while that brings the split closer to its wanted size.
        int Take(int end, double wanted, int lowest)
        {
            var rows = 0.0;
            while (wanted > 0 && end > lowest)
            {
                var next = keys[end - 1].Rows;
                if (rows > 0 && rows + (next / 2.0) > wanted)
                    break;
                rows += next;
                end--;
            }
            return end;
        }

        SplitKey KeyBefore(int index)
        {
            if (index == 0)
                return SplitKey.Missing;
            // The sample may lack the very last key.
            var key = keys[index - 1].Key;
            return index == keys.Count && coarsen(_last).IsAfter(key.ToBoundary())
                ? coarsen(_last)
                : key;
        }
    }
}
