using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Orders rows by their time, or else as they were imported.</summary>
internal static class RowAges
{
    /// <summary>In a sorted file, at most this fraction of the target's changes goes against the order.</summary>
    private const double MaxReversals = 0.02;

    /// <summary>Returns each row's number of newer rows.</summary>
    /// <param name="rows">Rows in the dataset's order.</param>
    /// <param name="classes">The number of classes of their target; 0 for a number.</param>
    public static int[] Of(List<ScannedRow> rows, int classes)
    {
        var order = Enumerable.Range(0, rows.Count).ToArray();
        var start = 0;
        for (var end = 1; end <= rows.Count; end++)
        {
            if (end < rows.Count && rows[end].Version == rows[start].Version)
                continue;

            // The last rows of a file that is sorted by its target are not the newest, and would look like a large shift.
            if (IsSorted(rows, start, end, classes))
                Shuffle(order.AsSpan(start..end));
            start = end;
        }

        var ages = new int[rows.Count];
        var age = rows.Count;
        foreach (var row in order.OrderBy(row => rows[row].Time))
            ages[row] = --age;
        return ages;
    }

    private static bool IsSorted(List<ScannedRow> rows, int start, int end, int classes)
    {
        var rises = 0;
        var falls = 0;
        for (var row = start + 1; row < end; row++)
        {
            rises += rows[row].Target > rows[row - 1].Target ? 1 : 0;
            falls += rows[row].Target < rows[row - 1].Target ? 1 : 0;
        }
        return Math.Min(rises, falls) <= Math.Max(classes, MaxReversals * (rises + falls));
    }

    private static void Shuffle(Span<int> rows)
    {
        var random = new SplitMix64(0);
        for (var i = rows.Length - 1; i > 0; i--)
        {
            var other = (int)random.NextBelow(i + 1);
            (rows[i], rows[other]) = (rows[other], rows[i]);
        }
    }
}
