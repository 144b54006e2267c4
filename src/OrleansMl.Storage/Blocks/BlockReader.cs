using System.Text;

namespace OrleansMl.Storage.Blocks;

/// <summary>Reads what a <see cref="BlockWriter"/> wrote.</summary>
internal sealed class BlockReader : BinaryReader
{
    private readonly string[] _texts;

    /// <exception cref="InvalidDataException">The bytes have another format.</exception>
    public BlockReader(byte[] bytes, byte format)
        : base(new MemoryStream(bytes), Encoding.UTF8)
    {
        if (ReadByte() is var found && found != format)
            throw new InvalidDataException(
                $"A stored block has format {found}, but this release reads only format {format}."
            );

        _texts = new string[Read7BitEncodedInt()];
        for (var i = 0; i < _texts.Length; i++)
            _texts[i] = ReadString();
    }

    public long ReadInteger()
    {
        var zigzag = Read7BitEncodedInt64();
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    public string ReadText() => _texts[Read7BitEncodedInt()];

    public double ReadNumber() => ReadBoolean() ? ReadSingle() : ReadDouble();

    /// <summary>Skips a section, and returns the position at which it begins.</summary>
    public long SkipSection()
    {
        var length = Read7BitEncodedInt();
        return BaseStream.Seek(length, SeekOrigin.Current) - length;
    }
}
