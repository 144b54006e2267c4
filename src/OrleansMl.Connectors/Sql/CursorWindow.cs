using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Connectors.Sql;

/// <summary>
/// The position of a sync: the marks of all imported rows from <see cref="Floor"/> upwards. The next sync reads that range again and skips
/// these rows. Remembering only the highest cursor would lose ties, and rows whose transaction committed after a later one.
/// </summary>
internal sealed class CursorWindow(int lookback, long? floor, long rowsBelow)
{
    private const byte FormatVersion = 1;
    private const int MinTrimInterval = 1_000;

    private readonly List<(RowMark Mark, bool IsInSource)> _rows = [];
    private int _trimAt = lookback + MinTrimInterval;

    /// <summary>Null while the window holds every row. It never decreases.</summary>
    public long? Floor { get; private set; } = floor;

    /// <summary>The number of rows that the source should have below the floor. Any more have arrived too late.</summary>
    public long RowsBelow { get; private set; } = rowsBelow;

    public long Highest { get; private set; } = long.MinValue;

    public IEnumerable<RowMark> Marks => _rows.Select(row => row.Mark);

    public static CursorWindow Deserialize(ReadOnlyMemory<byte> state)
    {
        if (state.IsEmpty)
            return new CursorWindow(0, floor: null, 0);

        using var reader = new BinaryReader(new MemoryStream(state.ToArray()));
        if (reader.ReadByte() != FormatVersion)
            throw new ConflictException(
                "The dataset's sync position has an unknown format. Run a full sync (--full)."
            );

        var window = new CursorWindow(
            0,
            reader.ReadBoolean() ? reader.ReadInt64() : null,
            reader.ReadInt64()
        );
        var cursor = 0L;
        for (var count = reader.ReadInt32(); count > 0; count--)
        {
            cursor = unchecked(cursor + reader.Read7BitEncodedInt64());
            window._rows.Add((new RowMark(cursor, reader.ReadUInt64()), true));
            window.Highest = cursor;
        }
        return window;
    }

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
        foreach (var (cursor, hash) in Marks)
        {
            writer.Write7BitEncodedInt64(unchecked(cursor - previous));
            writer.Write(hash);
            previous = cursor;
        }
        return stream.ToArray();
    }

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
