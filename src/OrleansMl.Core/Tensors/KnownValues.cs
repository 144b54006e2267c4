using System.Text;

namespace OrleansMl.Core.Tensors;

/// <summary>The categories that training saw, as UTF-8. Immutable.</summary>
internal sealed class KnownValues
{
    private readonly HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> _values;
    private readonly byte[]? _true;
    private readonly byte[]? _false;

    public KnownValues(IReadOnlyList<string> values)
    {
        _values = new HashSet<byte[]>(
            values.Select(Encoding.UTF8.GetBytes),
            Utf8Names.Comparer
        ).GetAlternateLookup<ReadOnlySpan<byte>>();
        // "yes" and "no" are booleans; "1" alongside "2" and "3" is not.
        if (values.Count > 2 || !values.All(value => BooleanText.Read(value) is not null))
            return;
        foreach (var value in values)
        {
            if (BooleanText.Read(value) == true)
                _true ??= Encoding.UTF8.GetBytes(value);
            else
                _false ??= Encoding.UTF8.GetBytes(value);
        }
    }

    public bool Contains(ReadOnlySpan<byte> value) => _values.Contains(value);

    /// <summary>Returns a boolean's spelling in the training data, or null if it did not occur.</summary>
    public byte[]? GetBooleanText(bool value) => value ? _true : _false;
}
