using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Summarizes a user's events, alike in training and in serving.</summary>
public static class Histories
{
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
