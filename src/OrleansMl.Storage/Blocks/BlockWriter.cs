using System.Text;

namespace OrleansMl.Storage.Blocks;

/// <summary>Writes the bytes of a block: its format's number, each distinct string once, and then the items. <see cref="BlockReader"/> reads them.</summary>
internal sealed class BlockWriter(Dictionary<string, int>? texts = null)
    : BinaryWriter(new MemoryStream(), Encoding.UTF8)
{
    private readonly Dictionary<string, int> _texts = texts ?? [];

    private ReadOnlySpan<byte> Written =>
        ((MemoryStream)OutStream).GetBuffer().AsSpan(0, (int)OutStream.Length);

    /// <summary>Writes an integer in fewer bytes the nearer it is to 0.</summary>
    public void WriteInteger(long value) => Write7BitEncodedInt64((value << 1) ^ (value >> 63));

    /// <summary>Writes a string that other items may share.</summary>
    public void WriteText(string text)
    {
        if (!_texts.TryGetValue(text, out var index))
            _texts[text] = index = _texts.Count;
        Write7BitEncodedInt(index);
    }

    /// <summary>Writes a number exactly. A model's outputs mostly need only 32 bits.</summary>
    public void WriteNumber(double value)
    {
        var isShort = (float)value == value;
        Write(isShort);
        if (isShort)
            Write((float)value);
        else
            Write(value);
    }

    /// <summary>Returns a writer for the parts that a reader can skip.</summary>
    public BlockWriter CreateSection() => new(_texts);

    /// <summary>Writes a section's length and bytes, and empties it.</summary>
    public void WriteSection(BlockWriter section)
    {
        Write7BitEncodedInt(section.Written.Length);
        Write(section.Written);
        section.OutStream.SetLength(0);
    }

    public byte[] ToArray(byte format)
    {
        using var whole = new BlockWriter();
        whole.Write(format);
        whole.Write7BitEncodedInt(_texts.Count);
        foreach (var (text, _) in _texts.OrderBy(each => each.Value))
            whole.Write(text);
        return [.. whole.Written, .. Written];
    }
}
