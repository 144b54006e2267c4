using System.Text;
using System.Text.Unicode;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Features;

/// <summary>Encodes entity keys canonically, so that the number 7 in one table matches the string '7' in another. Not thread-safe.</summary>
public sealed class FeatureKeys(IReadOnlyList<DatasetColumn> columns)
{
    // Separates the parts of a composite key; it does not occur in ordinary text.
    private const byte Separator = 0x1f;

    private byte[] _bytes = new byte[64];
    private int _length;

    /// <summary>Returns a row's key as UTF-8, valid until the next call. Empty if any part is missing.</summary>
    public ReadOnlySpan<byte> Of(IReadOnlyList<ColumnBatch> values, int row)
    {
        ArgumentNullException.ThrowIfNull(values);
        _length = 0;
        for (var i = 0; i < columns.Count; i++)
        {
            if (i > 0)
                Add([Separator]);
            var column = values[i];
            if (column.Texts is { } texts)
            {
                if (texts[row] is not { Length: > 0 } text)
                    return default;
                Add(text);
            }
            else if (column.Missing?[row] == true)
                return default;
            else if (column.Booleans is { } flags)
                Add(flags[row] ? "true"u8 : "false"u8);
            else if (columns[i].Kind is ColumnKind.Date)
                Add(DatasetDates.Format(column.Integers![row]));
            else
            {
                Reserve(20);
                column.Integers![row].TryFormat(_bytes.AsSpan(_length), out var written);
                _length += written;
            }
        }
        return _bytes.AsSpan(0, _length);
    }

    /// <summary>Encodes a key from already formatted parts. Empty if any part is missing.</summary>
    public ReadOnlySpan<byte> Of(IReadOnlyList<string?> parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        _length = 0;
        for (var i = 0; i < parts.Count; i++)
        {
            if (parts[i] is not { Length: > 0 } part)
                return default;
            if (i > 0)
                Add([Separator]);
            Add(part);
        }
        return _bytes.AsSpan(0, _length);
    }

    private void Add(ReadOnlySpan<byte> text)
    {
        Reserve(text.Length);
        text.CopyTo(_bytes.AsSpan(_length));
        _length += text.Length;
    }

    private void Add(ReadOnlySpan<char> text)
    {
        Reserve(text.Length * 3);
        Utf8.FromUtf16(text, _bytes.AsSpan(_length), out _, out var written);
        _length += written;
    }

    private void Reserve(int more)
    {
        if (_bytes.Length - _length < more)
            Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, _length + more));
    }
}
