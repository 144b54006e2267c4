using OrleansMl.Core.Outcomes.Tables;

namespace OrleansMl.Retraining.Core.Tables;

/// <summary>What continuous training already has of one key. A later export of the application's table has these cases too.</summary>
public sealed class KnownCases
{
    /// <summary>The predictions that are rows of the dataset.</summary>
    public ISet<(string Id, long Row)> Collected { get; } = new HashSet<(string Id, long Row)>();

    /// <summary>The dates of the rows that were copied from the previous table.</summary>
    public ICollection<DateTimeOffset?> Copied { get; } = [];

    /// <summary>Oldest first.</summary>
    public IList<KeyedPrediction> Stored { get; } = [];

    /// <summary>Finds which of the key's rows are these cases. A key can be used again, so each case stands for one row at most.</summary>
    /// <returns>Those rows, each with its prediction if that awaits a report.</returns>
    public IEnumerable<(TableRow Row, KeyedPrediction? Open)> Match(IEnumerable<TableRow> rows)
    {
        List<TableRow> left = [.. rows.OrderByDescending(row => row.Order)];
        foreach (var time in left.Count > 1 ? Copied : [])
        {
            if (left.FindLastIndex(row => row.Time == time) is >= 0 and var earlier)
                left.RemoveAt(earlier);
        }

        List<KeyedPrediction> stored = [.. Stored.ExceptBy(Collected, each => each.Identity)];
        var open = stored.FindLast(each => each.AwaitsReport);
        stored.RemoveAll(each => each == open);
        var closed = Collected.Count + stored.Count(each => each.AwaitsCycle);
        if (
            open is not null
            && left is [var newest, ..]
            && (newest.Label is null || left.Count > closed)
        )
        {
            left.RemoveAt(0);
            yield return (newest, open);
        }

        left = [.. left.OrderBy(row => row.Label is null)];
        foreach (var row in left.Take(closed))
            yield return (row, null);

        // The other predictions are held back, unobservable or left out. They replace no label, but must not be opened again.
        foreach (
            var row in left.Skip(closed)
                .Where(row => !row.IsLearned)
                .Take(stored.Count(each => !each.AwaitsCycle))
        )
            yield return (row, null);
    }
}
