using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>Parses a tensor's <c>data</c>, flat or nested to match its shape, directly from UTF-8 into a pooled buffer.</summary>
internal ref struct TensorJsonReader
{
    // Initial estimate of bytes per string element; the buffer grows as needed.
    private const int TextGuess = 12;

    private readonly string _name;
    private readonly string _datatype;
    private readonly ReadOnlySpan<long> _shape;
    private readonly TensorMemory _memory;
    private readonly int _size;
    private readonly long _expected;
    private byte[] _target;
    private int _written;
    private long _elements;
    private long _firstNull = -1;

    private TensorJsonReader(
        string name,
        string datatype,
        ReadOnlySpan<long> shape,
        int bodyBytes,
        TensorMemory memory
    )
    {
        _name = name;
        _datatype = datatype;
        _shape = shape;
        _memory = memory;
        _size = TensorElements.SizeOf(datatype)
            ?? throw new InvalidInputException(
                datatype == "BF16"
                    ? $"input '{name}': datatype BF16 cannot be sent as JSON; send it as binary data, with binary_data_size."
                    : $"input '{name}': the datatype '{datatype}' is not supported. Use {TensorElements.AllNames}."
            );
        _expected = 1;
        foreach (var dimension in shape)
        {
            if (dimension < 0)
                throw new InvalidInputException(
                    $"input '{name}': expected dimensions of 0 or more, got shape {Write(shape)}."
                );
            // Each element needs at least one byte and a comma. Reject shapes that cannot fit in the body before allocating.
            if (dimension > 0 && _expected > (bodyBytes / 2 + 1) / dimension)
                throw new InvalidInputException(
                    $"input '{name}': shape {Write(shape)} requires more elements than the request body contains."
                );
            _expected *= dimension;
        }
        var bytes = _expected * (_size > 0 ? _size : TextGuess);
        if (bytes > Array.MaxLength)
            throw new InvalidInputException(
                $"input '{name}': shape {Write(shape)} has more elements than a single request can contain."
            );
        _target = memory.Rent((int)bytes);
    }

    /// <summary>
    /// Reads the array at the cursor and leaves the cursor at its end. Nulls become missing-value sentinels; the caller must check that the
    /// model allows them.
    /// </summary>
    public static ReadOnlyMemory<byte> Read(
        ref JsonCursor cursor,
        string name,
        string datatype,
        ReadOnlySpan<long> shape,
        TensorMemory memory,
        out long firstNull
    )
    {
        var tensor = new TensorJsonReader(name, datatype, shape, cursor.Length, memory);
        var data = tensor.Read(ref cursor);
        firstNull = tensor._firstNull;
        return data;
    }

    private ReadOnlyMemory<byte> Read(ref JsonCursor cursor)
    {
        if (cursor.Reader.TokenType != JsonTokenType.StartArray)
            throw new InvalidInputException(
                $"input '{_name}': expected data to be an array, got {cursor.Reader.TokenType}."
            );
        if (
            _datatype is "FP32" or "FP64"
            && NumberArray.TryRead(
                cursor.Rest,
                _shape,
                _target.AsSpan(0, (int)_expected * _size),
                _size,
                out var numbers
            )
        )
        {
            cursor.Skip(numbers);
            cursor.Reader.Read();
            return _target.AsMemory(0, (int)_expected * _size);
        }
        return ReadTokens(ref cursor.Reader);
    }

    private ReadOnlyMemory<byte> ReadTokens(ref Utf8JsonReader reader)
    {
        // Children seen at each level of nesting; level 0 is the outermost array.
        Span<long> children = stackalloc long[InferenceRequestReader.MaxRank + 1];
        children.Clear();
        var level = 0;
        var elementLevel = -1;
        while (reader.Read())
        {
            switch (reader.TokenType)
            {
                case JsonTokenType.StartArray:
                    if (++level >= Math.Max(1, _shape.Length))
                        throw ShapeMismatch($"arrays nested {level + 1} deep");
                    children[level - 1]++;
                    children[level] = 0;
                    break;
                case JsonTokenType.EndArray:
                    // Only nested data has inner arrays. The outermost length follows from the total element count.
                    if (level > 0 && children[level] != _shape[level])
                        throw ShapeMismatch(
                            $"{children[level]} values at nesting level {level + 1} instead of {_shape[level]}"
                        );
                    if (level-- == 0)
                        return Finish();
                    break;
                default:
                    if (elementLevel < 0)
                        elementLevel =
                            level == 0 || level == _shape.Length - 1
                                ? level
                                : throw ShapeMismatch($"values at nesting level {level + 1}");
                    else if (elementLevel != level)
                        throw ShapeMismatch("values at different nesting levels");
                    children[level]++;
                    Append(ref reader);
                    break;
            }
        }
        // Unreachable: the reader throws on truncated JSON.
        throw ShapeMismatch("an unterminated array");
    }

    private void Append(ref Utf8JsonReader reader)
    {
        if (_elements == _expected)
            throw ShapeMismatch($"more than {_expected} values");
        if (_size == 0)
        {
            var needed = _written + sizeof(uint) + reader.ValueSpan.Length;
            if (needed > _target.Length)
                _target = _memory.Grow(_target, _written, needed);
        }
        if (reader.TokenType == JsonTokenType.Null)
        {
            _written += TensorElements.TryWriteMissing(_datatype, _target.AsSpan(_written))
                ?? throw TensorElements.CreateTokenError(ref reader, _name, _datatype, _elements);
            if (_firstNull < 0)
                _firstNull = _elements;
        }
        else if (_size > 0)
        {
            if (!TensorElements.TryWrite(ref reader, _datatype, _target.AsSpan(_written, _size)))
                throw TensorElements.CreateTokenError(ref reader, _name, _datatype, _elements);
            _written += _size;
        }
        else
        {
            _written += TensorElements.TryWriteText(ref reader, _target.AsSpan(_written))
                ?? throw TensorElements.CreateTokenError(ref reader, _name, _datatype, _elements);
        }
        _elements++;
    }

    private readonly ReadOnlyMemory<byte> Finish() =>
        _elements == _expected
            ? _target.AsMemory(0, _written)
            : throw ShapeMismatch($"{_elements} values");

    private readonly InvalidInputException ShapeMismatch(string got) =>
        new(
            $"input '{_name}': expected {_expected} values, flat or nested in shape {Write(_shape)}, got {got}."
        );

    private static string Write(ReadOnlySpan<long> shape) =>
        $"[{string.Join(", ", shape.ToArray())}]";
}
