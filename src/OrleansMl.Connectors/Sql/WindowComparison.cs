namespace OrleansMl.Connectors.Sql;

/// <summary>Compares the rows that a query returns now with those that the last sync remembers. Its memory depends only on the latter.</summary>
internal sealed class WindowComparison(CursorWindow previous, bool hasKey)
{
    private readonly Dictionary<RowMark, int> _unseen = previous
        .Marks.CountBy(mark => mark)
        .ToDictionary();

    // For each remembered place and key: whether a row that is not remembered has it now.
    private readonly Dictionary<(long, ulong), bool> _places = previous
        .Marks.Select(mark => PlaceOf(mark, hasKey))
        .Distinct()
        .ToDictionary(place => place, _ => false);
    private readonly Dictionary<ulong, bool> _keys = previous
        .Marks.Select(mark => mark.Key)
        .Distinct()
        .ToDictionary(key => key, _ => false);

    public long UnchangedRows { get; private set; }

    public long OtherRows { get; private set; }

    /// <summary>The remembered rows that were not returned.</summary>
    public IEnumerable<RowMark> Vanished =>
        _unseen.SelectMany(mark => Enumerable.Repeat(mark.Key, mark.Value));

    /// <summary>Returns whether a row must be imported.</summary>
    public bool Add(RowMark mark)
    {
        var stored = previous.AsStored(mark);
        if (_unseen.GetValueOrDefault(stored) > 0)
        {
            _unseen[stored]--;
            UnchangedRows++;
            return false;
        }

        if (_places.ContainsKey(PlaceOf(mark, hasKey)))
            _places[PlaceOf(mark, hasKey)] = true;
        if (_keys.ContainsKey(mark.Key))
            _keys[mark.Key] = true;
        OtherRows++;
        return true;
    }

    /// <summary>Returns whether another row has a vanished row's cursor value and, if there is one, its key.</summary>
    public bool IsChanged(RowMark vanished) => _places[PlaceOf(vanished, hasKey)];

    /// <summary>Returns whether a vanished row's key has come back with another cursor value.</summary>
    public bool IsMoved(RowMark vanished) => _keys[vanished.Key] && !IsChanged(vanished);

    private static (long, ulong) PlaceOf(RowMark mark, bool hasKey) =>
        (mark.Cursor, hasKey ? mark.Key : 0);
}
