using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Validation;

/// <summary>Keeps the first rows of each class in the order of their random draws, so that a sample lacks no class.</summary>
internal sealed class RareClassRows
{
    /// <summary>Enough for every fold to train on the class and to score it.</summary>
    private const int RowsPerClass = 20;

    /// <summary>A target with more values has no classes.</summary>
    private const int MaxClasses = 10_000;

    private static readonly Comparer<ulong> Descending = Comparer<ulong>.Create(
        (a, b) => b.CompareTo(a)
    );

    private readonly Dictionary<(int Column, ulong Label), PriorityQueue<long, ulong>> _classes =
    [];

    public void Add(int column, ulong label, long position, ulong draw)
    {
        if (_classes.Count > MaxClasses)
            return;

        ref var rows = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _classes,
            (column, label),
            out _
        );
        rows ??= new(Descending);
        if (rows.Count < RowsPerClass)
            rows.Enqueue(position, draw);
        else
            rows.EnqueueDequeue(position, draw);
    }

    /// <summary>Returns the rows' positions: about <paramref name="max"/> at most, but at least one for each class.</summary>
    public HashSet<long> Take(int max)
    {
        if (_classes.Count is 0 or > MaxClasses)
            return [];

        var each = Math.Max(1, max / _classes.Count);
        return
        [
            .. _classes.Values.SelectMany(rows =>
                rows.UnorderedItems.OrderBy(row => (row.Priority, row.Element))
                    .Take(each)
                    .Select(row => row.Element)
            ),
        ];
    }
}
