using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>Collects one input's values across a request's instances. Each instance must fill the signature's shape without its first dimension.</summary>
internal sealed class InstanceColumn
{
    private const int MaxShown = 40;
    private const int LongText = 1_024;

    private readonly ModelInput _input;
    private readonly string _datatype;
    private readonly int _size;
    private readonly TensorMemory _memory;
    private readonly List<CellNote>? _unseen;
    private readonly InstanceNames _instances;
    private readonly bool _hasSeveralOpenDimensions;
    private byte[] _data = [];
    private int _length;
    private long[]? _inner;
    private long _expected;
    private long _written;

    public InstanceColumn(
        ModelInput input,
        TensorMemory memory,
        List<CellNote>? unseen,
        InstanceNames instances
    )
    {
        _input = input;
        _datatype = input.Signature.Datatype;
        _size = TensorElements.SizeOf(_datatype)
            ?? throw new InvalidInputException(
                $"input '{Name}': datatype {_datatype} cannot be sent as JSON."
            );
        _memory = memory;
        _unseen = unseen;
        _instances = instances;
        _hasSeveralOpenDimensions =
            input.Signature.Shape.Count > 2
            && input.Signature.Shape.Skip(1).Count(length => length < 0) > 1;
    }

    public string Name => _input.Signature.Name;

    /// <summary>Consumes and appends the value at the cursor.</summary>
    /// <param name="cursor">Positioned at a value or the start of an array.</param>
    /// <param name="index">The instance index.</param>
    /// <param name="rows">The estimated number of instances.</param>
    public void Append(ref JsonCursor cursor, int index, int rows)
    {
        if (_inner is null)
            Measure(cursor.Reader);
        else if (_hasSeveralOpenDimensions)
            RequireSameShape(cursor.Reader, index);
        var before = _written;
        if (cursor.Reader.TokenType != JsonTokenType.StartArray)
            AppendValue(ref cursor.Reader, index, rows);
        else if (!TryAppendNumbers(ref cursor, rows))
        {
            var depth = cursor.Reader.CurrentDepth;
            while (
                cursor.Reader.Read()
                && (
                    cursor.Reader.TokenType != JsonTokenType.EndArray
                    || cursor.Reader.CurrentDepth > depth
                )
            )
            {
                if (cursor.Reader.TokenType is JsonTokenType.StartArray or JsonTokenType.EndArray)
                    continue;

                if (_written - before < _expected)
                {
                    AppendValue(ref cursor.Reader, index, rows);
                    continue;
                }

                // Surplus values are only counted for the error, so that they take no memory.
                cursor.Reader.Skip();
                _written++;
            }
        }
        if (_written - before != _expected)
            throw new InvalidInputException(
                $"{_instances.Of(index, Name)}: expected {_expected} values for shape [{string.Join(", ", _inner!)}], got {_written - before}."
            );
    }

    /// <summary>Appends the reader's token, which is no array or object, to an input with one value per instance.</summary>
    public void AppendScalar(ref Utf8JsonReader reader, int index, int rows)
    {
        if (_inner is null)
            Measure(default);
        AppendValue(ref reader, index, rows);
    }

    /// <summary>Appends a missing value. Returns false if the input does not allow one.</summary>
    public bool TryAppendMissing(int rows)
    {
        if (_inner is null)
            Measure(default);
        if (_input.Signature is { Feature: not null, Kind: ColumnKind.Vector, Datatype: "FP32" })
        {
            // The feature lookup replaces the NaNs.
            var bytes = (int)_expected * sizeof(float);
            MemoryMarshal.Cast<byte, float>(Reserve(bytes, rows)[..bytes]).Fill(float.NaN);
            _length += bytes;
            _written += _expected;
            return true;
        }

        var target = Reserve(ModelInput.ElementBytes, rows);
        if (_expected != 1 || !_input.TryWriteMissing(target, out var written))
            return false;
        _length += written;
        _written++;
        return true;
    }

    public InferenceTensor ToTensor(int count) =>
        new()
        {
            Name = Name,
            Datatype = _datatype,
            // A model without a batch dimension accepts one instance; the later shape check enforces that.
            Shape = _input.Signature is { Shape.Count: 0, AnyRank: false }
                ? []
                : [count, .. _inner!],
            Data = _data.AsMemory(0, _length),
        };

    private void AppendValue(ref Utf8JsonReader reader, int index, int rows)
    {
        if (reader.TokenType == JsonTokenType.StartObject && TryAppendFile(ref reader, index))
            return;

        // Unescaping never makes a string longer.
        var length = reader.TokenType == JsonTokenType.String ? reader.ValueSpan.Length : 0;
        // One long string says nothing about the length of the others.
        var target = Reserve(
            _size > 0 ? _size : ModelInput.ElementBytes + length,
            length > LongText ? 1 : rows
        );
        int written;
        if (
            _size > 0
            && !_input.IsDate
            && reader.TokenType != JsonTokenType.Null
            && TensorElements.TryWrite(ref reader, _datatype, target)
        )
            written = _size;
        else if (!TryWriteOther(ref reader, target, out written))
            throw TensorElements.CreateTokenError(
                ref reader,
                Name,
                _datatype,
                _written,
                _instances.Of(index, Name),
                _input.IsDate ? DateNumbers.Expected : null
            );
        if (_unseen is not null)
            Note(_unseen, target[..written], ref reader, index);
        _length += written;
        _written++;
    }

    private void Note(
        List<CellNote> unseen,
        scoped ReadOnlySpan<byte> value,
        ref Utf8JsonReader reader,
        int index
    )
    {
        if (_input.IsImputed(value))
            unseen.Add(
                new CellNote(index, Name, _input.Signature.ImputedValue!) { IsMissing = true }
            );
        else if (_input.KnowsValues && _input.IsUnseen(value))
            unseen.Add(new CellNote(index, Name, Show(ref reader)));
        else if (_input.IsImplausible(value))
            unseen.Add(new CellNote(index, Name, Show(ref reader)) { IsImplausible = true });
    }

    // TensorFlow Serving's {"b64": "…"}. Unlike a plain string, it cannot be mistaken for text.
    private bool TryAppendFile(ref Utf8JsonReader reader, int index)
    {
        var file = reader;
        if (
            !file.Read()
            || file.TokenType != JsonTokenType.PropertyName
            || !file.ValueTextEquals("b64"u8)
            || !file.Read()
            || file.TokenType != JsonTokenType.String
        )
            return false;
        if (_input.Signature.Kind is not ColumnKind.ImageFile)
            throw new InvalidInputException(
                $"{_instances.Of(index, Name)}: expected {_input.Expected}, got a file."
            );

        AppendValue(ref file, index, rows: 1);
        if (!file.Read() || file.TokenType != JsonTokenType.EndObject)
            throw new InvalidInputException(
                $"{_instances.Of(index, Name)}: expected 'b64' to be the only key of a file."
            );

        reader = file;
        return true;
    }

    // Coerces a token of another type: 0 to false, "41" to 41, a number to a category.
    private bool TryWriteOther(ref Utf8JsonReader reader, Span<byte> target, out int written)
    {
        written = 0;
        switch (reader.TokenType)
        {
            case JsonTokenType.Null:
                return _input.TryWriteMissing(target, out written);
            case JsonTokenType.True:
                return _input.TryWrite(true, "true"u8, target, out written);
            case JsonTokenType.False:
                return _input.TryWrite(false, "false"u8, target, out written);
            case JsonTokenType.Number:
                return _input.TryWriteNumber(reader.ValueSpan, target, out written);
            case JsonTokenType.String when _size == 0 && !_input.Respells:
                written = TensorElements.TryWriteText(ref reader, target) ?? 0;
                return written > 0;
            case JsonTokenType.String:
                var text = new byte[reader.ValueSpan.Length];
                try
                {
                    return _input.TryWrite(
                        text.AsSpan(0, reader.CopyString(text)),
                        target,
                        out written
                    );
                }
                catch (InvalidOperationException)
                {
                    // Invalid UTF-8 or an unpaired surrogate.
                    return false;
                }
            default:
                return false;
        }
    }

    // Fast path for long vectors. Unusual input falls back to the reader.
    private bool TryAppendNumbers(ref JsonCursor cursor, int rows)
    {
        if (
            _datatype is not ("FP32" or "FP64")
            || _expected is <= 1 or > int.MaxValue / sizeof(double)
        )
            return false;
        var bytes = (int)_expected * _size;
        if (
            !NumberArray.TryRead(
                cursor.Rest,
                _inner,
                Reserve(bytes, rows)[..bytes],
                _size,
                out var read
            )
        )
            return false;
        cursor.Skip(read);
        cursor.Reader.Read();
        _length += bytes;
        _written += _expected;
        return true;
    }

    private Span<byte> Reserve(int bytes, int rows)
    {
        if (_data.Length - _length < bytes)
        {
            // Reserve capacity for all rows, assuming that they are as long as this one.
            var row = Math.Max(
                bytes,
                (int)Math.Min(_expected * Math.Max(_size, 1), int.MaxValue / 2)
            );
            var needed = (int)
                Math.Min(Array.MaxLength, _length + Math.Max(bytes, (long)row * rows));
            _data = _data.Length == 0 ? _memory.Rent(needed) : _memory.Grow(_data, _length, needed);
        }
        return _data.AsSpan(_length);
    }

    private static string Show(ref Utf8JsonReader reader)
    {
        var text =
            reader.TokenType == JsonTokenType.String
                ? reader.GetString()!
                : Encoding.UTF8.GetString(reader.ValueSpan);
        return text.Length <= MaxShown ? text : $"{text[..MaxShown]}…";
    }

    // The number of values alone would not tell [2, 3] from [3, 2].
    private void RequireSameShape(Utf8JsonReader value, int index)
    {
        var first = _inner!;
        Measure(value);
        if (!first.AsSpan().SequenceEqual(_inner))
            throw new InvalidInputException(
                $"{_instances.Of(index, Name)}: expected the shape [{string.Join(", ", first)}] of the first instance, got [{string.Join(", ", _inner!)}]."
            );
    }

    // Dynamic dimensions are taken from the first instance.
    private void Measure(Utf8JsonReader first)
    {
        var inner = _input.Signature.Shape.Skip(1).ToArray();
        for (var i = 0; i < inner.Length; i++)
        {
            if (inner[i] < 0)
            {
                if (first.TokenType != JsonTokenType.StartArray)
                    throw new InvalidInputException(
                        $"input '{Name}': expected nested arrays of shape [{string.Join(", ", _input.Signature.Shape.Skip(1))}] (-1 means any size), got {first.TokenType}."
                    );
                inner[i] = Count(first);
            }
            var item = first;
            if (
                first.TokenType == JsonTokenType.StartArray
                && item.Read()
                && item.TokenType != JsonTokenType.EndArray
            )
                first = item;
        }
        _inner = inner;
        _expected = inner.Aggregate(1L, (product, dimension) => product * dimension);
    }

    private static int Count(Utf8JsonReader array)
    {
        var count = 0;
        for (; array.Read() && array.TokenType != JsonTokenType.EndArray; count++)
            array.Skip();
        return count;
    }
}
