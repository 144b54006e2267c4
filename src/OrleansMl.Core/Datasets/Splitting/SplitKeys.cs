using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>Computes each row's <see cref="SplitKey"/> from batches that hold <see cref="Columns"/>. Not thread-safe.</summary>
public sealed class SplitKeys
{
    private readonly SplitPolicy _policy;
    private readonly Dictionary<ulong, double> _firstTimes = [];

    /// <param name="policy">A policy with a time column, a group column or both.</param>
    public SplitKeys(SplitPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        _policy = policy;
        Columns = [.. new[] { policy.Time, policy.Group }.OfType<string>()];
    }

    /// <summary>The time column, then the group column, as far as the policy has them.</summary>
    public IReadOnlyList<string> Columns { get; }

    /// <summary>Whether all rows must be passed to <see cref="AddGroups"/> before any has a key.</summary>
    public bool NeedsGroups => Columns.Count == 2;

    /// <summary>Returns a row's key under a policy without a group column.</summary>
    public static SplitKey OfTime(ColumnBatch times, int row) =>
        TimeOf(times, row) is { } time ? new SplitKey(time, 0) : SplitKey.Missing;

    /// <summary>Records the first time of each group.</summary>
    public void AddGroups(DatasetBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        for (var row = 0; row < batch.Rows; row++)
        {
            if (GroupOf(batch.Columns[1], row) is not { } group)
                continue;
            var time = TimeOf(batch.Columns[0], row) ?? SplitKey.Missing.Time;
            ref var first = ref CollectionsMarshal.GetValueRefOrAddDefault(
                _firstTimes,
                group,
                out var exists
            );
            first = exists ? Math.Min(first, time) : time;
        }
    }

    /// <summary>Returns a row's key.</summary>
    /// <param name="columns">The values of <see cref="Columns"/>.</param>
    public SplitKey Of(IReadOnlyList<ColumnBatch> columns, int row)
    {
        ArgumentNullException.ThrowIfNull(columns);
        if (_policy.Group is not null && GroupOf(columns[^1], row) is { } group)
        {
            var first = _policy.Time is null ? 0 : _firstTimes[group];
            var hash = SplitMix64.Hash(group ^ SplitMix64.Hash((ulong)_policy.Seed));
            return first == SplitKey.Missing.Time
                ? SplitKey.Missing
                : new SplitKey(first, SplitMix64.ToUnit(hash));
        }

        return _policy.Time is null ? SplitKey.Missing : OfTime(columns[0], row);
    }

    /// <summary>Returns a value of a date, integer or number column; null if it is missing or not finite.</summary>
    public static double? TimeOf(ColumnBatch column, int row)
    {
        ArgumentNullException.ThrowIfNull(column);
        if (column.Numbers is { } numbers)
            return double.IsFinite(numbers[row]) ? numbers[row] : null;
        return column.Missing?[row] == true ? null : column.Integers![row];
    }

    /// <summary>Returns a hash of a value that is the same in every process; null if the value is missing.</summary>
    public static ulong? GroupOf(ColumnBatch column, int row)
    {
        ArgumentNullException.ThrowIfNull(column);
        if (column.Texts is { } texts)
            return texts[row] is { } text ? HashOf(ValueText.Normalize(text)) : null;
        if (column.Numbers is { } numbers)
            return double.IsNaN(numbers[row]) ? null : HashOf(numbers[row]);
        if (column.Missing?[row] == true)
            return null;
        return column.Booleans is { } flags
            ? Convert.ToUInt64(flags[row])
            : unchecked((ulong)column.Integers![row]);
    }

    private static ulong HashOf(string text)
    {
        var hash = 0UL;
        foreach (var character in text)
            hash = SplitMix64.Hash(hash ^ character);
        return hash;
    }

    // An append can widen an integer column to numbers; its groups must keep their hashes.
    private static ulong HashOf(double number) =>
        double.IsInteger(number) && Math.Abs(number) < long.MaxValue
            ? unchecked((ulong)(long)number)
            : BitConverter.DoubleToUInt64Bits(number);
}
