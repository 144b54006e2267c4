namespace OrleansMl.Core.Protobuf;

/// <summary>Reads the fields of a protobuf message in memory, without copying their content.</summary>
public ref struct ProtobufReader(ReadOnlySpan<byte> message)
{
    private readonly ReadOnlySpan<byte> _message = message;
    private int _at;

    /// <summary>The field's number.</summary>
    public int Field { get; private set; }

    /// <summary>The value of a varint field.</summary>
    public ulong Number { get; private set; }

    /// <summary>The content of a string, bytes, message or packed field.</summary>
    public ReadOnlySpan<byte> Content { get; private set; }

    /// <summary>Whether the field has <see cref="Content"/>.</summary>
    public bool HasContent { get; private set; }

    /// <summary>The field's start offset, including its key.</summary>
    public int Start { get; private set; }

    /// <summary>The offset after the field.</summary>
    public readonly int End => _at;

    /// <summary>Returns the content of a message's field; empty if it is absent.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> message, int field)
    {
        var fields = new ProtobufReader(message);
        while (fields.Read())
        {
            if (fields.Field == field)
                return fields.Content;
        }
        return [];
    }

    /// <summary>Returns a message's string field; empty if it is absent.</summary>
    public static string FindText(ReadOnlySpan<byte> message, int field) =>
        System.Text.Encoding.UTF8.GetString(Find(message, field));

    /// <summary>Advances to the next field.</summary>
    /// <exception cref="InvalidDataException">The message is malformed.</exception>
    public bool Read()
    {
        if (_at >= _message.Length)
            return false;
        Start = _at;
        var key = ReadVarint();
        Field = (int)(key >> 3);
        HasContent = (key & 7) == 2;
        Content = default;
        switch (key & 7)
        {
            case 0:
                Number = ReadVarint();
                break;
            case 1:
                Take(8);
                break;
            case 2:
                Content = Take(ReadVarint());
                break;
            case 5:
                Take(4);
                break;
            default:
                throw new InvalidDataException("it is not a valid protobuf message");
        }
        return true;
    }

    /// <summary>Adds the integers of a repeated field, packed or not.</summary>
    public readonly void AddTo(ICollection<long> numbers, int limit)
    {
        if (!HasContent)
        {
            if (numbers.Count < limit)
                numbers.Add((long)Number);
            return;
        }
        var packed = new ProtobufReader(Content);
        while (packed._at < packed._message.Length && numbers.Count < limit)
            numbers.Add((long)packed.ReadVarint());
    }

    private ReadOnlySpan<byte> Take(ulong bytes)
    {
        if (bytes > (ulong)(_message.Length - _at))
            throw new InvalidDataException("it is truncated");
        var taken = _message.Slice(_at, (int)bytes);
        _at += (int)bytes;
        return taken;
    }

    private ulong ReadVarint()
    {
        ulong value = 0;
        for (var shift = 0; shift < 70; shift += 7)
        {
            if (_at >= _message.Length)
                throw new InvalidDataException("it is truncated");
            var part = _message[_at++];
            value |= (ulong)(part & 0x7f) << shift;
            if (part < 0x80)
                return value;
        }
        throw new InvalidDataException("it is not a valid protobuf message");
    }
}
