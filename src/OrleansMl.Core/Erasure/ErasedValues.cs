using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Erasure;

/// <summary>
/// Recognizes erased values by their hashes, in cells and as whole words inside text and binary data. Outside the named columns, it
/// matches only the values that are erased everywhere, because a product may have a customer's ID. Thread-safe.
/// </summary>
public sealed partial class ErasedValues
{
    /// <summary>Replaces a value inside text. It needs no quoting in JSON, YAML or CSV.</summary>
    public const string Placeholder = "ERASED";

    private const int ChunkBytes = 1 << 16;

    // An escaped value is several times as long as the value.
    private const int OverlapBytes = 8 * ValueHasher.MaxValueBytes;

    private readonly (ValueHasher Hasher, ILookup<int, Entry> Entries)[] _keys;
    private readonly HashSet<string> _columns;
    private readonly int[] _lengths;
    private readonly bool _matchesAll;
    private readonly bool _matchesAnyColumn;

    /// <summary>Creates a matcher for the values of some erasures.</summary>
    public ErasedValues(IReadOnlyCollection<ErasureRecord> records)
        : this(records, matchesAll: false) { }

    private ErasedValues(IReadOnlyCollection<ErasureRecord> records, bool matchesAll)
    {
        _matchesAll = matchesAll;
        _matchesAnyColumn =
            matchesAll
            || records
                .SelectMany(record => record.Hashes)
                .Any(hash => hash is { SearchLength: > 0, IsErasedEverywhere: true });
        Everywhere =
            !matchesAll
            && records
                .SelectMany(record => record.Hashes)
                .Any(hash => hash is { SearchLength: > 0, IsErasedEverywhere: false })
                ? new(records, matchesAll: true)
                : this;
        _keys =
        [
            .. records
                .GroupBy(record => record.Key)
                .Select(group =>
                    (
                        new ValueHasher(Convert.FromHexString(group.Key)),
                        group
                            .SelectMany(record =>
                                record.Hashes.Select(hash => new Entry(hash, record.Columns))
                            )
                            .ToLookup(entry => entry.Hash.Filter)
                    )
                ),
        ];
        Fingerprint = string.Join(
            ' ',
            records.Select(record => record.Id).Order(StringComparer.Ordinal)
        );
        _columns = records
            .SelectMany(record => record.Columns)
            .ToHashSet(ColumnNameComparer.Instance);
        _lengths =
        [
            .. records
                .SelectMany(record => record.Hashes)
                .Select(hash => hash.SearchLength)
                .Where(length => length > 0)
                .Distinct()
                .Order(),
        ];
    }

    /// <summary>Differs between instances that recognize other values.</summary>
    public string Fingerprint { get; }

    /// <summary>Matches every distinctive value outside the named columns too. It is this instance if that makes no difference.</summary>
    public ErasedValues Everywhere { get; }

    /// <summary>Returns whether an erasure names a column.</summary>
    public bool Names(string column) => _columns.Contains(LookupKeys.ColumnOf(column));

    /// <summary>Returns whether <see cref="Identifies"/> can be true for any cell of a table.</summary>
    public bool MayIdentifyRowsOf(IEnumerable<string> tableColumns) =>
        _matchesAnyColumn || tableColumns.Any(Names);

    /// <summary>
    /// Returns whether a cell makes its row one of an erased entity. In a table without the named columns, any column may hold a value
    /// that is matched everywhere.
    /// </summary>
    public bool Identifies(
        string? cell,
        string column,
        IEnumerable<string> tableColumns,
        ColumnKind kind = ColumnKind.Text
    )
    {
        if (cell is null)
            return false;
        if (Matches(cell, column, tableColumns))
            return true;
        if (kind is not ColumnKind.Text)
            return Matches(new TypedValue(kind, cell).Tagged, column, tableColumns);

        return (
                cell.Length <= ValueHasher.MaxValueBytes
                && IdentifierSpellings.Canonical(cell) is var canonical
                && canonical != cell
                && Matches(canonical, column, tableColumns)
            ) || (Names(column) && HasAddress(cell, column));
    }

    /// <summary>
    /// Replaces the values inside a text, and returns the same instance if there are none. A longer value in a named column is another
    /// entity's identifier, and stays.
    /// </summary>
    public string Redact(string text, string? column = null)
    {
        Span<byte> buffer = stackalloc byte[ValueHasher.MaxValueBytes];
        ReadOnlySpan<byte> bytes = Encoding.UTF8.TryGetBytes(text, buffer, out var length)
            ? buffer[..length]
            : Encoding.UTF8.GetBytes(text);

        StringBuilder? redacted = null;
        var next = 0;
        while (SearchText(bytes, next, bytes.Length, column) is var (start, end))
        {
            (redacted ??= new())
                .Append(Encoding.UTF8.GetString(bytes[next..start]))
                .Append(Placeholder);
            next = end;
        }
        return redacted?.Append(Encoding.UTF8.GetString(bytes[next..])).ToString() ?? text;
    }

    /// <summary>Returns whether a text contains a value, literally or with JSON escapes.</summary>
    public bool OccursIn(string text) => OccursIn(Encoding.UTF8.GetBytes(text));

    /// <summary>Returns whether bytes contain a value, literally or with JSON escapes.</summary>
    public bool OccursIn(ReadOnlySpan<byte> bytes) => OccursIn(bytes, 0, 0);

    /// <summary>Searches a stream of any length from its position. Blocks.</summary>
    public bool OccursIn(Stream content, CancellationToken cancellationToken) =>
        OccursIn(content, long.MaxValue, cancellationToken);

    /// <summary>Searches the next bytes of a stream. Blocks.</summary>
    public bool OccursIn(Stream content, long bytes, CancellationToken cancellationToken)
    {
        var buffer = new byte[Math.Min(ChunkBytes - 1, bytes) + 1];
        for (var kept = 0; ; kept = OverlapBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var free = buffer.AsSpan(kept, (int)Math.Min(ChunkBytes - kept, bytes));
            var read = content.ReadAtLeast(free, free.Length, throwOnEndOfStream: false);
            bytes -= read;
            var isLast = kept + read < ChunkBytes;

            // The edge of a chunk is not the edge of a word.
            if (
                OccursIn(
                    buffer.AsSpan(0, kept + read),
                    kept == 0 ? 0 : WordEdges.Context,
                    isLast ? 0 : WordEdges.Context
                )
            )
                return true;
            if (isLast)
                return false;

            buffer.AsSpan(ChunkBytes - OverlapBytes).CopyTo(buffer);
        }
    }

    private bool HasAddress(string cell, string column)
    {
        foreach (var address in IdentifierSpellings.Addresses(cell))
        {
            if (Matches(address, column, [column]))
                return true;
        }
        return false;
    }

    private bool Matches(string cell, string column, IEnumerable<string> tableColumns)
    {
        Span<byte> bytes = stackalloc byte[ValueHasher.MaxValueBytes];
        if (!Encoding.UTF8.TryGetBytes(cell.AsSpan().Trim(), bytes, out var length))
            return false;

        foreach (var entry in Find(bytes[..length], bytes))
        {
            if (
                entry.Names(column)
                || (IsMatchedEverywhere(entry, bytes[..length]) && !tableColumns.Any(entry.Names))
            )
                return true;
        }
        return false;
    }

    private bool OccursIn(ReadOnlySpan<byte> bytes, int leftMargin, int rightMargin)
    {
        var to = bytes.Length - rightMargin;
        for (var next = 0; FindText(bytes, next) is var (start, end); next = end)
        {
            if (SearchText(bytes, Math.Max(start, leftMargin), Math.Min(end, to), null) is not null)
                return true;
            if (!bytes[start..end].Contains((byte)'\\'))
                continue;

            var unescaped = Encoding.UTF8.GetBytes(
                Escape().Replace(Encoding.UTF8.GetString(bytes[start..end]), Unescape)
            );
            if (
                SearchText(
                    unescaped,
                    Math.Max(0, leftMargin - start),
                    unescaped.Length - Math.Max(0, end - to),
                    column: null
                )
                is not null
            )
                return true;
        }
        return false;
    }

    /// <summary>Finds the next text that is long enough to hold a value. Control characters and invalid UTF-8 rule out most binary data.</summary>
    private (int Start, int End)? FindText(ReadOnlySpan<byte> bytes, int from)
    {
        if (_lengths is not [var shortest, ..])
            return null;

        for (var start = from; start + shortest <= bytes.Length; )
        {
            var end = start;
            while (end < bytes.Length && bytes[end] >= ' ')
            {
                var size = 1;
                if (
                    bytes[end] >= 0x80
                    && Rune.DecodeFromUtf8(bytes[end..], out _, out size)
                        is not OperationStatus.Done
                )
                    break;
                end += size;
            }

            if (end - start >= shortest)
                return (start, end);
            start = end + 1;
        }
        return null;
    }

    private (int Start, int End)? SearchText(
        ReadOnlySpan<byte> bytes,
        int from,
        int to,
        string? column
    )
    {
        Span<byte> buffer = stackalloc byte[ValueHasher.MaxValueBytes];
        for (var start = from; start < to; start++)
        {
            if (bytes[start] is >= 0x80 and < 0xC0)
                continue;

            var opens = WordEdges.Opens(bytes, start);
            foreach (var length in _lengths)
            {
                if (start + length > to)
                    break;
                if (!opens && bytes[start - 1] != length)
                    continue;

                var isField = WordEdges.HasLengthPrefix(bytes, start, length);
                if (
                    (isField || (opens && WordEdges.Closes(bytes, start + length)))
                    && IsSearched(bytes.Slice(start, length), column, buffer)
                    && (isField || !WordEdges.IsJoined(bytes, start, length))
                )
                    return (start, start + length);
            }
        }
        return null;
    }

    private bool IsSearched(ReadOnlySpan<byte> value, string? column, Span<byte> buffer)
    {
        foreach (var entry in Find(value, buffer))
        {
            if (IsMatchedEverywhere(entry, value) && (column is null || !entry.Names(column)))
                return true;
        }
        return false;
    }

    private bool IsMatchedEverywhere(Entry entry, ReadOnlySpan<byte> value) =>
        entry.Hash.SearchLength > 0
        && (_matchesAll || entry.Hash.IsErasedEverywhere || IdentifierSpellings.IsEmail(value));

    private Entry[] Find(ReadOnlySpan<byte> value, Span<byte> buffer)
    {
        var found = LookUp(ValueHasher.Normalize(value, buffer));
        var isFolded = Ascii.IsValid(value) && !value.Contains((byte)'%');
        return isFolded || !IdentifierSpellings.IsAddress(value)
            ? found
            : [.. found, .. LookUp(IdentifierSpellings.FoldAddress(value))];
    }

    private Entry[] LookUp(ReadOnlySpan<byte> normalized)
    {
        Entry[] found = [];
        foreach (var (hasher, entries) in _keys)
        {
            var filter = hasher.Filter(normalized);
            if (entries.Contains(filter))
                found = [.. found, .. WithDigest(entries[filter], hasher.Digest(normalized))];
        }
        return found;

        static IEnumerable<Entry> WithDigest(IEnumerable<Entry> entries, string digest) =>
            entries.Where(entry => entry.Hash.Hash == digest);
    }

    private static string Unescape(Match escape) =>
        escape.Groups["code"].Value switch
        {
            ['u', .. var digits] => $"{(char)Convert.ToUInt16(digits, 16)}",
            "n" or "r" or "t" => "\n",
            var literal => literal,
        };

    // JSON that is stored inside JSON has several backslashes.
    [GeneratedRegex(
        """\\{1,8}(?<code>u[0-9a-fA-F]{4}|[nrt"/\\])""",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Escape();

    private sealed record Entry(ValueHash Hash, IReadOnlyList<string> Columns)
    {
        public bool Names(string column) =>
            Columns.Contains(LookupKeys.ColumnOf(column), ColumnNameComparer.Instance);
    }
}
