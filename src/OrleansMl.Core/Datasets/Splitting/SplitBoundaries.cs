using OrleansMl.Contracts.Datasets;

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
    private long _stride = 1;
    private long _candidates;
    private long _addedRows;
    private SplitKey _last = SplitKey.Missing;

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

    /// <summary>Returns the policy with its new boundaries.</summary>
    /// <param name="before">The splits of the version that is appended to; empty for a first import.</param>
    public SplitPolicy Choose(IReadOnlyList<SplitStatistics> before)
    {
        ArgumentNullException.ThrowIfNull(before);
        // Without a time column nothing grows old: groups stay where they are.
        if (_sample.Count == 0 || policy is { Time: null, TrainUntil: not null })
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
        var sizes = _sample.CountBy(key => key.SplitIn(preferred)).ToDictionary();
        var fits =
            IsNear(sizes.GetValueOrDefault(DatasetSplits.Validation) * _stride, validation)
            && IsNear(sizes.GetValueOrDefault(DatasetSplits.Test) * _stride, test)
            && (sizes.ContainsKey(DatasetSplits.Train) || policy.TrainUntil is not null);
        return fits || policy.Group is null ? preferred : Cut(key => key, validation, test);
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
        var keys = _sample
            .CountBy(coarsen)
            .OrderBy(pair => (pair.Key.Time, pair.Key.Group))
            .ToList();
        // A first import needs training rows; an append has them already.
        var first = policy.TrainUntil is null ? 1 : 0;
        var keptForValidation = validation > 0 && keys.Count - first >= 2 ? 1 : 0;
        var testStart = Take(keys.Count, test, first + keptForValidation);
        var validationStart = Take(testStart, validation, first);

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
                var next = keys[end - 1].Value * _stride;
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
            return index == keys.Count ? coarsen(_last) : keys[index - 1].Key;
        }
    }
}
