using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Connectors.Sql;

/// <summary>
/// The position of a sync: the marks of all imported rows from <see cref="Floor"/> upwards. The next sync reads that range again and skips
/// these rows. Remembering only the highest cursor would lose ties, and rows whose transaction committed after a later one.
/// </summary>
internal sealed class CursorWindow(int lookback, long? floor, long rowsBelow, bool hasKey)
{
    private const byte FormatVersion = 1;
    private const int MinTrimInterval = 1_000;

    private readonly List<(RowMark Mark, bool IsInSource)> _rows = [];
    private int _trimAt = lookback + MinTrimInterval;
    private bool _hasSecondHashes = true;

    /// <summary>Null while the window holds every row. It never decreases.</summary>
    public long? Floor { get; private set; } = floor;

    /// <summary>The number of rows that the source should have below the floor. Any more have arrived too late.</summary>
    public long RowsBelow { get; private set; } = rowsBelow;

    public long Highest { get; private set; } = long.MinValue;

    public IEnumerable<RowMark> Marks => _rows.Select(row => row.Mark);

    public static CursorWindow Deserialize(ReadOnlyMemory<byte> state, bool hasKey)
    {
        if (state.IsEmpty)
            return new CursorWindow(0, floor: null, 0, hasKey);

        using var reader = new BinaryReader(new MemoryStream(state.ToArray()));
        if (reader.ReadByte() != FormatVersion)
            throw new ConflictException(
                "The dataset's sync position has an unknown format. Run a full sync (--full)."
            );

        var window = new CursorWindow(
            0,
            reader.ReadBoolean() ? reader.ReadInt64() : null,
            reader.ReadInt64(),
            hasKey
        );
        var cursor = 0L;
        for (var count = reader.ReadInt32(); count > 0; count--)
        {
            cursor = unchecked(cursor + reader.Read7BitEncodedInt64());
            var hash = reader.ReadUInt64();
            window._rows.Add((hasKey ? new(cursor, hash, 0) : new(cursor, 0, hash), true));
            window.Highest = cursor;
        }

        window._hasSecondHashes = reader.BaseStream.Position < state.Length;
        if (!window._hasSecondHashes)
            return window;

        foreach (ref var row in CollectionsMarshal.AsSpan(window._rows))
            row.Mark = window.WithSecondHash(row.Mark, reader.ReadUInt64());
        return window;
    }

    /// <summary>Returns a mark as this window would hold it, without a hash that its release did not store.</summary>
    public RowMark AsStored(RowMark mark) => _hasSecondHashes ? mark : WithSecondHash(mark, 0);

    /// <summary>Adds rows in any order, in bounded memory.</summary>
    public void Add(RowMark mark, bool isInSource = true)
    {
        Highest = Math.Max(Highest, mark.Cursor);
        if (mark.Cursor < Floor)
        {
            RowsBelow += isInSource ? 1 : 0;
            return;
        }

        _rows.Add((mark, isInSource));
        if (_rows.Count >= _trimAt)
            Trim();
    }

    public byte[] Serialize()
    {
        Trim();
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(FormatVersion);
        writer.Write(Floor.HasValue);
        if (Floor is { } lowest)
            writer.Write(lowest);
        writer.Write(RowsBelow);
        writer.Write(_rows.Count);

        var previous = 0L;
        foreach (var (cursor, key, values) in Marks)
        {
            writer.Write7BitEncodedInt64(unchecked(cursor - previous));
            writer.Write(hasKey ? key : values);
            previous = cursor;
        }

        // The second hashes come last, where earlier releases do not read.
        foreach (var mark in Marks)
            writer.Write(hasKey ? mark.Values : mark.Key);
        return stream.ToArray();
    }

    private RowMark WithSecondHash(RowMark mark, ulong hash) =>
        hasKey ? mark with { Values = hash } : mark with { Key = hash };

    // Rows with the same cursor value stay or leave together.
    private void Trim()
    {
        var cursors = _rows.Select(row => row.Mark.Cursor).ToArray();
        cursors.AsSpan().Sort(CollectionsMarshal.AsSpan(_rows));
        if (cursors.Length > lookback)
        {
            var lowest = cursors[^lookback];
            var hasTooManyTies = cursors.AsSpan().Count(lowest) > DatasetSource.MaxLookback;
            Floor = hasTooManyTies ? checked(lowest + 1) : lowest;
            RowsBelow += _rows.Count(row => row.IsInSource && row.Mark.Cursor < Floor);
            _rows.RemoveAll(row => row.Mark.Cursor < Floor);
        }
        _trimAt = (2 * _rows.Count) + MinTrimInterval;
    }
}
