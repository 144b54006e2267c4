using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>Serializes rows as events in a <see cref="FeatureLayout"/>, with strings at the end. Not thread-safe.</summary>
public sealed class FeatureEventWriter(FeatureLayout layout)
{
    private readonly ArrayBufferWriter<byte> _bytes = new(layout.EventSize);
    private readonly ColumnKind[] _kinds = [.. layout.Kinds];

    /// <summary>Serializes a row. The result is valid until the next call.</summary>
    /// <param name="time">The event time.</param>
    /// <param name="known">The availability time.</param>
    /// <param name="values">The value columns, in layout order.</param>
    public ReadOnlySpan<byte> Write(
        long time,
        long known,
        ReadOnlySpan<ColumnBatch> values,
        int row
    ) => Write(time, known, values, row, id: 0);

    /// <summary>Writes a row that only replaces earlier revisions of its event.</summary>
    internal ReadOnlySpan<byte> WriteRetraction(long time, long known, UInt128 id)
    {
        var target = Begin(time, known, texts: 0);
        return End(target, layout.EventSize, new EventRevision(id, IsRetraction: true));
    }

    /// <summary>Writes a row as a revision of the event with this id.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    internal ReadOnlySpan<byte> Write(
        long time,
        long known,
        ReadOnlySpan<ColumnBatch> values,
        int row,
        UInt128 id
    )
    {
        var texts = 0;
        foreach (var i in layout.TextValues)
        {
            if (values[i].Texts![row] is { } text)
                texts += Encoding.UTF8.GetMaxByteCount(text.Length);
        }
        var target = Begin(time, known, texts);
        var end = layout.EventSize;
        for (var i = 0; i < _kinds.Length; i++)
        {
            var at = layout.ValuesAt + (i * sizeof(long));
            if (Bits(_kinds[i], values[i], row) is { } bits)
                BinaryPrimitives.WriteInt64LittleEndian(target[at..], bits);
            else if (values[i].Texts?[row] is { } text)
            {
                var length = Encoding.UTF8.GetBytes(text, target[end..]);
                BinaryPrimitives.WriteInt32LittleEndian(target[at..], end);
                BinaryPrimitives.WriteInt32LittleEndian(target[(at + sizeof(int))..], length);
                end += length;
            }
            else
                target[layout.MissingAt + (i / 8)] |= (byte)(1 << (i % 8));
        }
        return End(target, end, new EventRevision(id, IsRetraction: false));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Begin(long time, long known, int texts)
    {
        var target = _bytes.GetSpan(layout.EventSize + texts + layout.RevisionSize);
        target[..layout.EventSize].Clear();
        BinaryPrimitives.WriteInt64LittleEndian(target, time);
        if (layout.HasKnown)
            BinaryPrimitives.WriteInt64LittleEndian(target[sizeof(long)..], known);
        return target;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> End(Span<byte> target, int length, EventRevision revision)
    {
        if (layout.RevisionSize > 0)
            revision.WriteTo(target[length..]);
        return target[..(length + layout.RevisionSize)];
    }

    // Returns null for a missing value or a string.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long? Bits(ColumnKind kind, ColumnBatch values, int row) =>
        kind switch
        {
            ColumnKind.Text => null,
            ColumnKind.Number => double.IsNaN(values.Numbers![row])
                ? null
                : BitConverter.DoubleToInt64Bits(values.Numbers[row]),
            _ when values.Missing?[row] == true => null,
            ColumnKind.Boolean => values.Booleans![row] ? 1 : 0,
            _ => values.Integers![row],
        };
}
