using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Core.Erasure;

/// <summary>Recognizes erased values by their hashes, in cells and as whole words inside text and binary data. Thread-safe.</summary>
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

    /// <summary>Creates a matcher for the values of some erasures.</summary>
    public ErasedValues(IReadOnlyCollection<ErasureRecord> records)
    {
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
        _columns = records
            .SelectMany(record => record.Columns)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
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

    /// <summary>Returns whether an erasure names a column.</summary>
    public bool Names(string column) => _columns.Contains(column);

    /// <summary>
    /// Returns whether a cell makes its row one of an erased entity. In a table without the named columns, any column may hold the
    /// identifier.
    /// </summary>
    public bool Identifies(string? cell, string column, IEnumerable<string> tableColumns)
    {
        Span<byte> bytes = stackalloc byte[ValueHasher.MaxValueBytes];
        if (cell is null || !Encoding.UTF8.TryGetBytes(cell.AsSpan().Trim(), bytes, out var length))
            return false;

        foreach (var entry in Find(bytes[..length], bytes))
        {
            if (
                entry.Names(column)
                || (entry.Hash.SearchLength > 0 && !tableColumns.Any(entry.Names))
            )
                return true;
        }
        return false;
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
        while (Search(bytes, next, bytes.Length, column) is var (start, end))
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

    /// <summary>Searches a stream of any length. Blocks.</summary>
    public bool OccursIn(Stream content, CancellationToken cancellationToken)
    {
        var buffer = new byte[ChunkBytes];
        for (var kept = 0; ; kept = OverlapBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var length =
                kept
                + content.ReadAtLeast(
                    buffer.AsSpan(kept),
                    ChunkBytes - kept,
                    throwOnEndOfStream: false
                );
            var isLast = length < ChunkBytes;

            // The edge of a chunk is not the edge of a word.
            if (
                OccursIn(
                    buffer.AsSpan(0, length),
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

    private bool OccursIn(ReadOnlySpan<byte> bytes, int leftMargin, int rightMargin)
    {
        if (Search(bytes, leftMargin, bytes.Length - rightMargin, column: null) is not null)
            return true;
        if (!bytes.Contains((byte)'\\'))
            return false;

        var unescaped = Encoding.UTF8.GetBytes(
            Escape().Replace(Encoding.UTF8.GetString(bytes), Unescape)
        );
        return Search(unescaped, leftMargin, unescaped.Length - rightMargin, column: null)
            is not null;
    }

    private (int Start, int End)? Search(ReadOnlySpan<byte> bytes, int from, int to, string? column)
    {
        Span<byte> buffer = stackalloc byte[ValueHasher.MaxValueBytes];
        var printableEnd = from;
        for (var start = from; start < to; start++)
        {
            // Values contain no control characters, which rules out most positions in binary data.
            if (printableEnd <= start)
                printableEnd = bytes[start..to].IndexOfAnyInRange((byte)0, (byte)0x1f)
                    is >= 0
                        and var control
                    ? start + control
                    : to;

            foreach (var length in _lengths)
            {
                if (start + length > printableEnd)
                    break;
                if (
                    WordEdges.Enclose(bytes, start, length)
                    && IsSearched(bytes.Slice(start, length), column, buffer)
                    && !WordEdges.IsJoined(bytes, start, length)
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
            if (entry.Hash.SearchLength > 0 && (column is null || !entry.Names(column)))
                return true;
        }
        return false;
    }

    private Entry[] Find(ReadOnlySpan<byte> value, Span<byte> buffer)
    {
        var normalized = ValueHasher.Normalize(value, buffer);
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
            Columns.Contains(column, StringComparer.OrdinalIgnoreCase);
    }
}
