using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Features;

/// <summary>Encodes entity keys canonically, so that the number 7 in one table matches the string '7' in another. Not thread-safe.</summary>
/// <param name="isExact">Whether strings keep their spelling, as in the files of the formats 0 and 1.</param>
public sealed class FeatureKeys(IReadOnlyList<DatasetColumn> columns, bool isExact = false)
{
    // Separates the parts of a composite key; it does not occur in ordinary text.
    private const byte Separator = 0x1f;

    private byte[] _bytes = new byte[64];
    private int _length;

    /// <summary>Returns a row's key as UTF-8, valid until the next call. Empty if any part is missing.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<byte> Of(ReadOnlySpan<ColumnBatch> values, int row)
    {
        _length = 0;
        for (var i = 0; i < values.Length; i++)
        {
            if (i > 0)
                Add([Separator]);
            var column = values[i];
            if (column.Texts is { } texts)
            {
                if (Spell(texts[row]) is not { Length: > 0 } text)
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
                column
                    .Integers![row]
                    .TryFormat(
                        _bytes.AsSpan(_length),
                        out var written,
                        provider: CultureInfo.InvariantCulture
                    );
                _length += written;
            }
        }
        return _bytes.AsSpan(0, _length);
    }

    /// <summary>Encodes a key from the parts that a caller sent. Empty if any part is missing.</summary>
    public ReadOnlySpan<byte> Of(IReadOnlyList<string?> parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        _length = 0;
        for (var i = 0; i < parts.Count; i++)
        {
            if (Spell(Convert(parts[i], columns[i].Kind)) is not { Length: > 0 } part)
                return default;
            if (i > 0)
                Add([Separator]);
            Add(part);
        }
        return _bytes.AsSpan(0, _length);
    }

    /// <summary>Writes a string as a key column of another type does: 7 for '+7', 2025-03-31 for a timestamp at midnight.</summary>
    public static string? Convert(string? text, ColumnKind kind) =>
        kind switch
        {
            _ when text is null => null,
            ColumnKind.Date when ValueText.ToDate(text) is { } date => ValueText.Format(date),
            ColumnKind.Boolean when ValueText.ToBoolean(text) is { } flag => CategoryText.Of(
                null,
                flag
            ),
            ColumnKind.Integer when ValueText.ToInteger(text) is { } integer => integer.ToString(
                CultureInfo.InvariantCulture
            ),
            _ => text,
        };

    private string? Spell(string? text) => isExact || text is null ? text : ValueText.ToKey(text);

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
