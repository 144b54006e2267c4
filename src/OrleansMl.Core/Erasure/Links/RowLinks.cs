using System.Text;

namespace OrleansMl.Core.Erasure.Links;

/// <summary>
/// Follows the keys of erased rows to the rows that were derived from them. The tables are read in rounds. A key that one round finds is
/// followed only after the next has looked for other people's rows with it. Not thread-safe.
/// </summary>
/// <param name="links">
/// The keyed hash of each key, with its number of erased events or <see cref="Shared"/>. Save it before erasing a row, because afterwards
/// nothing shows whose key it was.
/// </param>
/// <param name="since">Rows that were recorded later need not be accounted for.</param>
public sealed class RowLinks(
    ValueHasher hasher,
    IDictionary<string, int> links,
    DateTimeOffset since
)
{
    /// <summary>Marks a key that is not known to be the erased person's alone.</summary>
    public const int Shared = -1;

    private const int Watched = -2;

    private readonly Dictionary<string, bool> _isWatched = [];
    private readonly HashSet<ulong> _accounted = [];
    private readonly bool _hadKeys = links.Values.Any(events => events != Watched);
    private Dictionary<string, int> _found = [];
    private Dictionary<string, int> _checked = [];
    private int _round;
    private bool _hasNewKeys;

    // Most erasures find no key in most clusters, and then no row needs hashing.
    private bool HasKeys => _hadKeys || _hasNewKeys;

    /// <summary>Records that the rows of a scope had identifiers, so that its derived rows must be accounted for.</summary>
    public void Watch(string scope)
    {
        if (IsWatched(scope))
            return;

        links[Digest(scope)] = Watched;
        _isWatched[scope] = true;
    }

    public bool IsWatched(string scope)
    {
        if (!_isWatched.TryGetValue(scope, out var isWatched))
            _isWatched[scope] = isWatched = links.ContainsKey(Digest(scope));
        return isWatched;
    }

    /// <summary>Reads a row in the current round.</summary>
    public void Read(TracedRow row, IReadOnlyList<RowKey> keys)
    {
        var isErased = IsErased(row, keys);
        foreach (var key in Applying(row, keys))
        {
            if (key.Role is KeyRole.Joined or KeyRole.Orphaned)
                continue;
            if (row.IsNamed || isErased)
                Watch(key.Scope);

            // Someone else may have used a saved key since, which the first round finds out.
            if (isErased && (_round > 0 || row.Owner is RowOwner.Erased))
                Add(row, key);
            else if (!isErased && Shares(row, key))
                MarkShared(row, key);
        }
    }

    /// <summary>Ends a round, and returns whether another is needed.</summary>
    public bool EndRound()
    {
        var isChanged = (_round++ == 0 && _hadKeys) || _found.Count + _checked.Count > 0;
        foreach (var (digest, events) in _checked)
            links[digest] = events;
        _hasNewKeys |= _found.Count > 0;
        _checked = _found;
        _found = [];
        return isChanged;
    }

    /// <summary>Notes the keys of a row that is known to be someone else's. Call it after the last round, for sources before derived rows.</summary>
    public void Account(TracedRow row, IReadOnlyList<RowKey> keys)
    {
        var isKnown = row.Owner is RowOwner.Other || IsAccounted(row, keys);
        foreach (var key in Applying(row, keys))
        {
            if ((isKnown || key.Role is KeyRole.Origin) && key.Read(row) is { } text)
                _accounted.Add(RowKey.Shorten(text));
        }
    }

    public RowVerdict Judge(TracedRow row, IReadOnlyList<RowKey> keys)
    {
        if (IsErased(row, keys))
            return RowVerdict.Erased;
        if (row.Owner is RowOwner.Other)
            return RowVerdict.Kept;

        var isDoubtful = Applying(row, keys)
            .Any(key =>
                key.IsTarget
                && Find(key, row) is { } events
                && (events != Shared || key.Role is not KeyRole.Joined)
            );
        if (isDoubtful)
            return RowVerdict.Doubtful;

        return
            row.At <= since
            && Applying(row, keys).Any(key => key.Role is KeyRole.Derived && IsWatched(key.Scope))
            && !IsAccounted(row, keys)
            ? RowVerdict.Unreachable
            : RowVerdict.Kept;
    }

    /// <summary>Returns how many erased events had a row's key, or <see cref="Shared"/>; null if no erased row had it.</summary>
    public int? Find(RowKey key, TracedRow row) =>
        HasKeys && key.Read(row) is { } text && links.TryGetValue(Digest(text), out var events)
            ? events
            : null;

    /// <summary>Returns whether a row is the erased person's. One with someone else's identifier never is.</summary>
    public bool IsErased(TracedRow row, IReadOnlyList<RowKey> keys) =>
        row.Owner is RowOwner.Erased
        || (
            row.Owner is RowOwner.Unknown
            && Applying(row, keys)
                .Any(key => key.Role is KeyRole.Derived or KeyRole.Reference && Find(key, row) >= 0)
        );

    private static IEnumerable<RowKey> Applying(TracedRow row, IReadOnlyList<RowKey> keys) =>
        keys.Where(key => key.AppliesTo?.Invoke(row) != false);

    private static bool Shares(TracedRow row, RowKey key) =>
        row.Owner is RowOwner.Other
        || key.Role is KeyRole.Origin
        || (key.Role is KeyRole.Source && row.IsNamed);

    private void Add(TracedRow row, RowKey key)
    {
        if (key.Read(row) is not { } text)
            return;

        var digest = Digest(text);
        if (links.ContainsKey(digest) || _checked.ContainsKey(digest))
            return;

        // A table without a named column cannot show that someone else has the key too.
        var events = _found.GetValueOrDefault(digest);
        _found[digest] =
            events == Shared || (key.Role is KeyRole.Source && !row.IsNamed)
                ? Shared
                : events + (row.At is null ? 0 : 1);
    }

    private void MarkShared(TracedRow row, RowKey key)
    {
        if (!HasKeys || key.Read(row) is not { } text)
            return;

        var digest = Digest(text);
        if (_checked.ContainsKey(digest))
            _checked[digest] = Shared;
        else if (links.ContainsKey(digest))
            links[digest] = Shared;
    }

    private bool IsAccounted(TracedRow row, IReadOnlyList<RowKey> keys) =>
        Applying(row, keys)
            .Any(key =>
                key.Role is KeyRole.Derived or KeyRole.Reference
                && key.Read(row) is { } text
                && _accounted.Contains(RowKey.Shorten(text))
            );

    private string Digest(string text) => hasher.Digest(Encoding.UTF8.GetBytes(text));
}
