using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Events without duplicates, grouped by user and ordered by time.</summary>
internal sealed class Interactions
{
    private readonly Memory<Interaction> _events;

    /// <summary>The position of each user's first event, and the number of all events.</summary>
    private readonly List<int> _starts = [0];

    /// <param name="events">In any order; they are sorted in place.</param>
    /// <param name="items">The IDs that the events refer to.</param>
    public Interactions(Memory<Interaction> events, string[] items, Action beat)
    {
        Items = items;
        var all = events.Span;
        SortItems(all);
        var users = GC.AllocateUninitializedArray<ulong>(all.Length);
        for (var i = 0; i < all.Length; i++)
            users[i] = all[i].User;
        beat();
        users.AsSpan().Sort(all);
        beat();

        var kept = 0;
        for (int start = 0, end = 0; start < all.Length; start = end)
        {
            while (end < all.Length && users[end] == users[start])
                end++;
            all[start..end].Sort(Interaction.Compare);
            all[kept++] = all[start];
            foreach (var next in all[(start + 1)..end])
            {
                if (next.Time != all[kept - 1].Time || next.Item != all[kept - 1].Item)
                    all[kept++] = next;
            }
            _starts.Add(kept);
        }
        _events = events[..kept];
    }

    /// <summary>The items' IDs in ordinal order.</summary>
    public string[] Items { get; }

    /// <summary>The new rows without a user, an item or a time.</summary>
    public int IncompleteRows { get; init; }

    /// <summary>The unit of the events' times, which is that of the dataset's column.</summary>
    public double MicrosecondsPerUnit { get; init; }

    /// <summary>Whether an event without interest rejects its item; see <see cref="Histories.FindRejected"/>.</summary>
    public bool HasRejections { get; set; }

    public int Users => _starts.Count - 1;

    public Span<Interaction> All => _events.Span;

    /// <summary>Returns a user's events.</summary>
    public Span<Interaction> Of(int user) => All[_starts[user].._starts[user + 1]];

    private void SortItems(Span<Interaction> events)
    {
        int[] before = [.. Enumerable.Range(0, Items.Length)];
        Array.Sort(Items, before, StringComparer.Ordinal);
        var after = new int[before.Length];
        foreach (var (index, old) in before.Index())
            after[old] = index;
        foreach (ref var each in events)
            each.Item = after[each.Item];
    }
}
