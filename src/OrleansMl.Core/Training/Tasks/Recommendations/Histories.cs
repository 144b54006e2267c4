using System.Collections.Frozen;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Summarizes a user's events, alike in training and in serving.</summary>
public static class Histories
{
    /// <summary>Returns the items whose newest event shows no interest. They leave the history, and are never listed.</summary>
    /// <param name="history">The events of interest.</param>
    /// <param name="all">The user's events, with or without interest.</param>
    public static IReadOnlySet<T> FindRejected<T>(
        IReadOnlyList<(T Item, double Time)> history,
        IReadOnlyList<(T Item, double Time)> all
    )
        where T : notnull
    {
        if (all.Count == 0)
            return FrozenSet<T>.Empty;

        var newest = history
            .AggregateBy(
                each => each.Item,
                double.NegativeInfinity,
                (time, each) => Math.Max(time, each.Time)
            )
            .ToDictionary();
        return all.Where(each => !newest.TryGetValue(each.Item, out var time) || time < each.Time)
            .Select(each => each.Item)
            .ToHashSet();
    }

    /// <summary>Returns the distinct items, newest first. Equal events count once.</summary>
    /// <param name="events">In any order; they are sorted in place.</param>
    /// <param name="order">Orders the items of one time.</param>
    public static IReadOnlyList<HistoryItem<T>> Summarize<T>(
        Span<(T Item, double Time)> events,
        IComparer<T> order
    )
        where T : IEquatable<T>
    {
        events.Sort(
            (one, other) =>
                one.Time == other.Time
                    ? order.Compare(one.Item, other.Item)
                    : other.Time.CompareTo(one.Time)
        );
        List<HistoryItem<T>> items = [];
        Dictionary<T, int> positions = new(events.Length);
        var age = -1;
        for (var i = 0; i < events.Length; i++)
        {
            var (item, time) = events[i];
            if (i == 0 || time != events[i - 1].Time)
                age++;
            else if (item.Equals(events[i - 1].Item))
                continue;

            ref var position = ref CollectionsMarshal.GetValueRefOrAddDefault(
                positions,
                item,
                out var isRepeat
            );
            if (isRepeat)
            {
                items[position] = items[position] with { Events = items[position].Events + 1 };
                continue;
            }
            position = items.Count;
            items.Add(new(item, age, 1));
        }
        return items;
    }
}
