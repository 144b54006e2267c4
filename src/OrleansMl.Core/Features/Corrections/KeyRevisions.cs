using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Features.Corrections;

/// <summary>
/// Resolves the corrections among the rows of one key, and writes the result as the last section of the key's block: for each event,
/// the time at which it was replaced, then each event's id and the retractions, which a merge with later events needs.
/// Not thread-safe.
/// </summary>
internal sealed class KeyRevisions(CorrectionRule rule)
{
    /// <summary>The replacement time of an event that was not corrected.</summary>
    public const long Never = long.MaxValue;

    /// <summary>Bytes of a stored retraction: event time, availability time and id.</summary>
    public const int RetractionSize = (2 * sizeof(long)) + EventRevision.IdSize;

    private readonly List<Row> _rows = [];
    private readonly List<(UInt128 Id, long Known, int Index)> _byId = [];
    private int _events;
    private int _retractions;

    /// <summary>Events of all keys so far that a correction replaces.</summary>
    public long Corrected { get; private set; }

    /// <summary>Events of all keys so far that only their identifying columns distinguish from a correction.</summary>
    public long SameTime { get; private set; }

    /// <summary>Bytes of the current key's section; 0: its block needs none.</summary>
    public long SectionSize =>
        ((long)_events * (sizeof(long) + EventRevision.IdSize))
        + ((long)_retractions * RetractionSize);

    /// <summary>Begins the next key.</summary>
    public void Clear()
    {
        _rows.Clear();
        _retractions = 0;
        _events = 0;
    }

    /// <summary>Adds a row. Rows must be added in order of event time, then availability time.</summary>
    public void Add(long time, long known, EventRevision revision)
    {
        _rows.Add(new Row(time, known, revision, Never));
        if (revision.IsRetraction)
            _retractions++;
        else
            _events++;
    }

    /// <summary>Finds the time at which each row of the key was replaced.</summary>
    public void Resolve()
    {
        var rows = CollectionsMarshal.AsSpan(_rows);
        if (rule is CorrectionRule.Declared)
        {
            Resolve(rows);
            return;
        }

        // An inferred identity includes the event time, so only neighbors can correct each other.
        while (!rows.IsEmpty)
        {
            var length = 1;
            while (length < rows.Length && rows[length].Time == rows[0].Time)
                length++;
            if (length > 1)
                Resolve(rows[..length]);
            rows = rows[length..];
        }
    }

    /// <summary>Writes the section into <see cref="SectionSize"/> bytes.</summary>
    public void WriteSection(Span<byte> target)
    {
        var ids = target[(_events * sizeof(long))..];
        var retractions = ids[(_events * EventRevision.IdSize)..];
        var index = 0;
        foreach (var row in _rows)
        {
            if (!row.Revision.IsRetraction)
            {
                BinaryPrimitives.WriteInt64LittleEndian(
                    target[(index * sizeof(long))..],
                    row.ReplacedAt
                );

                BinaryPrimitives.WriteUInt128LittleEndian(
                    ids[(index * EventRevision.IdSize)..],
                    row.Revision.Id
                );
                index++;
            }
            else if (!IsRedundant(row))
            {
                BinaryPrimitives.WriteInt64LittleEndian(retractions, row.Time);
                BinaryPrimitives.WriteInt64LittleEndian(retractions[sizeof(long)..], row.Known);
                BinaryPrimitives.WriteUInt128LittleEndian(
                    retractions[(2 * sizeof(long))..],
                    row.Revision.Id
                );
                retractions = retractions[RetractionSize..];
            }
        }
    }

    private void Resolve(Span<Row> rows)
    {
        _byId.Clear();
        for (var i = 0; i < rows.Length; i++)
        {
            if (rows[i].Revision.Id != 0)
                _byId.Add((rows[i].Revision.Id, rows[i].Known, i));
        }
        _byId.Sort();

        var replacedAt = Never;
        for (var i = _byId.Count - 1; i >= 0; i--)
        {
            var (id, known, index) = _byId[i];
            if (i == _byId.Count - 1 || _byId[i + 1].Id != id)
                replacedAt = Never;
            else if (rule is CorrectionRule.Declared || _byId[i + 1].Known > known)
                replacedAt = _byId[i + 1].Known;

            var isFirstRevision = i == 0 || _byId[i - 1].Id != id;
            if (rule is CorrectionRule.Inferred && isFirstRevision && known > rows[0].Known)
                SameTime++;

            rows[index] = rows[index] with { ReplacedAt = replacedAt };
            if (IsRedundant(rows[index]))
                _retractions--;
            else if (replacedAt != Never && !rows[index].Revision.IsRetraction)
                Corrected++;
        }
    }

    // A block does not keep the order between events and retractions, so it drops a retraction that lost a tie.
    private static bool IsRedundant(Row row) =>
        row.Revision.IsRetraction && row.ReplacedAt == row.Known;

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Row(
        long Time,
        long Known,
        EventRevision Revision,
        long ReplacedAt
    );
}
