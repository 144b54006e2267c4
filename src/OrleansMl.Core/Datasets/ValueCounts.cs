using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>Orders and bounds the counted values of columns.</summary>
internal static class ValueCounts
{
    /// <summary>The order of a column's values: by descending frequency, then by value.</summary>
    public static IComparer<ValueCount> Order { get; } =
        Comparer<ValueCount>.Create(
            (left, right) =>
                left.Count == right.Count
                    ? string.CompareOrdinal(left.Value, right.Value)
                    : right.Count.CompareTo(left.Count)
        );

    /// <summary>Sorts by <see cref="Order"/>.</summary>
    public static IOrderedEnumerable<ValueCount> Sort(IEnumerable<ValueCount> values) =>
        values.Order(Order);

    /// <summary>Merges two sorted lists of value counts. Only the values of the second, which a small append keeps short, are sorted again.</summary>
    public static IReadOnlyList<ValueCount> Combine(
        IReadOnlyList<ValueCount> left,
        IReadOnlyList<ValueCount> right
    )
    {
        var changed = right.ToDictionary(value => value.Value, StringComparer.Ordinal);
        var kept = new List<ValueCount>(left.Count);
        foreach (var value in left)
        {
            ref var added = ref CollectionsMarshal.GetValueRefOrNullRef(changed, value.Value);
            if (Unsafe.IsNullRef(ref added))
                kept.Add(value);
            else
                added = value with { Count = value.Count + added.Count };
        }

        var merged = new List<ValueCount>(kept.Count + changed.Count);
        var next = 0;
        foreach (var value in SortAll([.. changed.Values]))
        {
            while (next < kept.Count && Order.Compare(kept[next], value) < 0)
                merged.Add(kept[next++]);
            merged.Add(value);
        }
        merged.AddRange(kept.Skip(next));
        return merged;
    }

    /// <summary>Sorts in place by <see cref="Order"/>: first by the counts alone, which needs no comparer, and then each tie.</summary>
    public static ValueCount[] SortAll(ValueCount[] values)
    {
        var keys = Array.ConvertAll(values, value => -value.Count);
        Array.Sort(keys, values);
        for (var start = 0; start < values.Length; )
        {
            var ties = keys.AsSpan(start).IndexOfAnyExcept(keys[start]) is > 0 and var length
                ? length
                : values.Length - start;
            values
                .AsSpan(start, ties)
                .Sort((left, right) => string.CompareOrdinal(left.Value, right.Value));
            start += ties;
        }
        return values;
    }

    /// <summary>Marks a column with too many values as truncated, and keeps only a truncated column's top values.</summary>
    public static ColumnStatistics Trim(ColumnStatistics column, StatisticsLimits limits)
    {
        var truncated = column.ValuesTruncated || column.Values.Count > limits.DistinctValues;
        return truncated ? Truncate(column, limits) : column;
    }

    /// <summary>Enforces the overall limits by truncating the largest columns first.</summary>
    public static IReadOnlyList<SplitStatistics> TrimAll(
        IReadOnlyList<SplitStatistics> splits,
        StatisticsLimits limits
    )
    {
        var fewer = TrimTo(splits, limits, limits.DistinctValuesInAll, values => values.Count());
        return TrimTo(fewer, limits, limits.ValueCharactersInAll, values =>
            values.Sum(value => (long)value.Value.Length)
        );
    }

    private static IReadOnlyList<SplitStatistics> TrimTo(
        IReadOnlyList<SplitStatistics> splits,
        StatisticsLimits limits,
        long maxSize,
        Func<IEnumerable<ValueCount>, long> measure
    )
    {
        if (splits.Count == 0)
            return splits;
        var columns = Enumerable.Range(0, splits[0].Columns.Count);
        long[] sizes =
        [
            .. columns.Select(column => splits.Sum(s => measure(s.Columns[column].Values))),
        ];
        var over = sizes.Sum() - maxSize;
        var truncated = new HashSet<int>();
        foreach (var column in columns.OrderByDescending(column => sizes[column]))
        {
            if (over <= 0)
                break;
            var lists = splits.Select(s => s.Columns[column].Values).ToList();
            if (lists.Sum(values => values.Count) <= limits.KeptWhenTruncated * splits.Count)
                continue;
            truncated.Add(column);
            over -= lists.Sum(values => measure(values.Skip(limits.KeptWhenTruncated)));
        }
        if (truncated.Count == 0)
            return splits;
        return
        [
            .. splits.Select(s =>
                s with
                {
                    Columns =
                    [
                        .. s.Columns.Select(
                            (c, i) => truncated.Contains(i) ? Truncate(c, limits) : c
                        ),
                    ],
                }
            ),
        ];
    }

    private static ColumnStatistics Truncate(ColumnStatistics column, StatisticsLimits limits) =>
        column with
        {
            ValuesTruncated = true,
            Values = [.. column.Values.Take(limits.KeptWhenTruncated)],
        };
}
