using System.Text;
using static Google.Protobuf.WireFormat;

namespace OrleansMl.Core.OnnxFiles;

/// <summary>
/// A field of an ONNX file, whose content is read only on demand, so that a file of any size needs little memory. The stream must stay
/// open, and one thread at a time may use its fields. A malformed file causes an <see cref="InvalidDataException"/>, whose message is a
/// clause about the model.
/// </summary>
public readonly struct OnnxField
{
    private const int MaxDepth = 100;
    private const int MaxNumber = (1 << 29) - 1;
    private const int WireTypeBits = 3;
    private const int WireTypeMask = 7;

    private readonly FileWindow _file;

    private OnnxField(FileWindow file) => _file = file;

    /// <summary>The field's number in its message; 0 for a whole file or an absent field.</summary>
    public int Number { get; private init; }

    public OnnxMessage Message { get; private init; }

    /// <summary>The position of the content in the file.</summary>
    public long Offset { get; private init; }

    /// <summary>The position after the content.</summary>
    public long End { get; private init; }

    public long Length => End - Offset;

    /// <summary>Whether the content is a string, a message or a packed list, and not a single number.</summary>
    public bool IsDelimited => Wire is WireType.LengthDelimited;

    /// <summary>The content, as a part of another file.</summary>
    public FilePiece Content => Slice(Offset, End);

    internal WireType Wire { get; private init; }

    /// <summary>The number of messages around the field.</summary>
    internal int Depth { get; private init; }

    /// <summary>The first of the message's fields with a number. An absent field is empty.</summary>
    public OnnxField this[int number] => Fields(number).FirstOrDefault();

    /// <summary>Returns the model that fills a seekable stream.</summary>
    public static OnnxField ModelOf(Stream file) =>
        new(new FileWindow(file))
        {
            Message = OnnxMessage.Model,
            Wire = WireType.LengthDelimited,
            End = file.Length,
        };

    /// <summary>Returns the message's fields in file order: all of them, or those with a number.</summary>
    public IEnumerable<OnnxField> Fields(int? number = null)
    {
        if (Depth > MaxDepth)
            throw new InvalidDataException($"its graphs are nested deeper than {MaxDepth} levels.");

        for (var position = Offset; IsDelimited && position < End; )
        {
            var field = ReadField(position);
            position = field.End;
            if (number is null || field.Number == number)
                yield return field;
        }
    }

    /// <summary>Returns the tensors at any depth, in file order.</summary>
    public IEnumerable<OnnxField> Tensors() =>
        Message is OnnxMessage.Tensor
            ? [this]
            : Fields()
                .Where(field => field.Message is not (OnnxMessage.None or OnnxMessage.Value))
                .SelectMany(field => field.Tensors());

    public byte[] ReadBytes() => Length == 0 ? [] : _file.Read(Offset, Length);

    /// <summary>Reads a string. Invalid UTF-8 is replaced, because ONNX Runtime loads such files.</summary>
    public string ReadText() => IsDelimited ? Encoding.UTF8.GetString(ReadBytes()) : "";

    public long ReadInteger()
    {
        var position = Offset;
        return Wire is WireType.Varint && Length > 0 ? _file.ReadVarint(ref position, End) : 0;
    }

    /// <summary>Reads the message's repeated string.</summary>
    public IEnumerable<string> ReadTexts(int number) =>
        Fields(number).Select(field => field.ReadText());

    /// <summary>Reads the message's repeated integer, packed or not.</summary>
    public IEnumerable<long> ReadIntegers(int number)
    {
        foreach (var field in Fields(number))
        {
            for (var position = field.Offset; position < field.End; )
                yield return _file.ReadVarint(ref position, field.End);
        }
    }

    /// <summary>Returns the message's content with some fields replaced, or null if none is.</summary>
    /// <param name="replace">Returns the whole fields that replace a field, or null to keep it.</param>
    public FilePiece? Edit(Func<OnnxField, FilePiece?> replace)
    {
        List<FilePiece> pieces = [];
        var copied = Offset;
        var start = Offset;
        foreach (var field in Fields())
        {
            if (replace(field) is { } replacement)
            {
                pieces.AddRange(Slice(copied, start), replacement);
                copied = field.End;
            }
            start = field.End;
        }

        return pieces.Count == 0 ? null : FilePiece.Join([.. pieces, Slice(copied, End)]);
    }

    /// <summary>Returns the message's content without some fields.</summary>
    public FilePiece Without(Func<OnnxField, bool> isRemoved) =>
        Edit(field => isRemoved(field) ? FilePiece.Empty : null) ?? Content;

    private FilePiece Slice(long start, long end) =>
        start == end ? FilePiece.Empty : FilePiece.Of(_file.Stream, start, end - start);

    private OnnxField ReadField(long start)
    {
        var position = start;
        var key = _file.ReadVarint(ref position, End);
        var number = key >> WireTypeBits;
        var wire = (WireType)(key & WireTypeMask);
        var length = (number is > 0 and <= MaxNumber, wire) switch
        {
            (true, WireType.Varint) => MeasureVarint(position),
            (true, WireType.Fixed32) => sizeof(int),
            (true, WireType.Fixed64) => sizeof(long),
            (true, WireType.LengthDelimited) => _file.ReadVarint(ref position, End),
            _ => throw InvalidKey(start),
        };
        if (length < 0 || length > End - position)
            throw Truncated(start, length, End - position);

        return new OnnxField(_file)
        {
            Number = (int)number,
            Wire = wire,
            Message =
                wire is WireType.LengthDelimited
                    ? OnnxSchema.ChildOf(Message, (int)number)
                    : OnnxMessage.None,
            Depth = Depth + 1,
            Offset = position,
            End = position + length,
        };
    }

    private long MeasureVarint(long start)
    {
        var position = start;
        _file.ReadVarint(ref position, End);
        return position - start;
    }

    private static InvalidDataException InvalidKey(long start) =>
        new($"it is not a valid protobuf message: no field begins at byte {start:N0}.");

    private static InvalidDataException Truncated(long start, long length, long remaining) =>
        new(
            $"it is truncated: the field at byte {start:N0} needs {(ulong)length:N0} bytes, but only {remaining:N0} remain."
        );
}
