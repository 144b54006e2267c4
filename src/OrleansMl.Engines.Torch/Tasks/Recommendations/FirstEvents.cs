using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>The users' first events with each item, as one sequence, and the places at which each item has a new pair.</summary>
internal sealed class FirstEvents
{
    /// <summary>Two items form a pair if a user took them at most this many places apart.</summary>
    public const int MaxDistance = 50;

    private readonly List<Entry> _sequence;

    /// <summary>The places of each item begin at its offset.</summary>
    private readonly int[] _offsets;
    private readonly int[] _places;

    /// <param name="from">The first stage that is new. Pairs of earlier events are already counted.</param>
    /// <param name="through">The last stage to count.</param>
    /// <param name="onNew">Receives the item and the time of each new first event.</param>
    public FirstEvents(Interactions events, Stage from, Stage through, Action<int, double> onNew)
    {
        _sequence = new(events.All.Length);
        var listedBy = new int[events.Items.Length];
        var countedBy = new int[events.Items.Length];
        var rejectedBy = new int[events.Items.Length];
        for (var user = 1; user <= events.Users; user++)
        {
            var own = events.Of(user - 1);
            foreach (ref var each in own)
            {
                if (each.IsInterest && each.Stage < from)
                    countedBy[each.Item] = user;
                if (!events.HasRejections || each.Stage > through)
                    continue;

                rejectedBy[each.Item] = each.IsInterest ? 0 : user;
                if (!each.IsInterest && each.Stage < from)
                    countedBy[each.Item] = 0;
            }

            var start = _sequence.Count;
            foreach (ref var each in own)
            {
                if (
                    !each.IsInterest
                    || each.Stage > through
                    || listedBy[each.Item] == user
                    || rejectedBy[each.Item] == user
                )
                    continue;
                listedBy[each.Item] = user;
                var isNew = countedBy[each.Item] != user;
                _sequence.Add(new(each.Item, isNew, 0, 0));
                if (isNew)
                    onNew(each.Item, each.Time);
            }
            SetReach(Sequence[start..]);
        }

        _offsets = new int[events.Items.Length + 1];
        foreach (var entry in Sequence)
            _offsets[entry.Item] += entry.HasPairs ? 1 : 0;
        for (var item = 1; item < _offsets.Length; item++)
            _offsets[item] += _offsets[item - 1];
        _places = new int[_offsets[^1]];
        for (var place = _sequence.Count - 1; place >= 0; place--)
        {
            if (_sequence[place].HasPairs)
                _places[--_offsets[_sequence[place].Item]] = place;
        }
    }

    public Span<Entry> Sequence => CollectionsMarshal.AsSpan(_sequence);

    public ReadOnlySpan<int> PlacesOf(int item) =>
        _places.AsSpan(_offsets[item].._offsets[item + 1]);

    /// <summary>An old event only pairs with new ones, so an update does not scan whole histories.</summary>
    private static void SetReach(Span<Entry> user)
    {
        var firstNew = user.Length;
        var lastNew = -1;
        for (var i = 0; i < user.Length; i++)
        {
            if (!user[i].IsNew)
                continue;
            firstNew = Math.Min(firstNew, i);
            lastNew = i;
        }
        for (var i = 0; i < user.Length; i++)
        {
            var (first, last) = user[i].IsNew ? (0, user.Length - 1) : (firstNew, lastNew);
            user[i] = user[i] with
            {
                From = (sbyte)Math.Clamp(first - i, -MaxDistance, MaxDistance + 1),
                Through = (sbyte)Math.Clamp(last - i, -MaxDistance - 1, MaxDistance),
            };
        }
    }

    /// <param name="From">The offset of the first entry that may form a new pair with this one.</param>
    /// <param name="Through">The offset of the last one.</param>
    [StructLayout(LayoutKind.Auto)]
    public readonly record struct Entry(int Item, bool IsNew, sbyte From, sbyte Through)
    {
        public bool HasPairs => From <= Through;
    }
}
