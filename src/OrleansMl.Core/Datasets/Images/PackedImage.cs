using System.Security.Cryptography;

namespace OrleansMl.Core.Datasets.Images;

/// <summary>An entry of an image pack's index.</summary>
/// <param name="Hash">The file's SHA-256 in lower-case hexadecimal digits.</param>
/// <param name="Offset">The file's first byte in the pack.</param>
/// <param name="Length">The file's size in bytes.</param>
/// <param name="Name">The name under which the file was first imported.</param>
public readonly record struct PackedImage(string Hash, long Offset, int Length, string Name)
{
    /// <summary>The first bytes of an index, which identify its format.</summary>
    internal static ReadOnlySpan<byte> Magic => "OMLIMG1\n"u8;

    /// <summary>Reads the entries of an index in order, and closes the stream.</summary>
    /// <exception cref="InvalidDataException">The file is not an index.</exception>
    public static IEnumerable<PackedImage> ReadIndex(Stream index)
    {
        using var reader = new BinaryReader(index);
        if (!Magic.SequenceEqual(reader.ReadBytes(Magic.Length)))
            throw new InvalidDataException("The index of an image pack has an unknown format.");
        var offset = 0L;
        while (reader.ReadBytes(SHA256.HashSizeInBytes) is [_, ..] hash)
        {
            var length = reader.ReadInt32();
            yield return new(Convert.ToHexStringLower(hash), offset, length, reader.ReadString());
            offset += length;
        }
    }

    // The offset is implied by the lengths of the earlier entries.
    internal void WriteTo(BinaryWriter index)
    {
        index.Write(Convert.FromHexString(Hash));
        index.Write(Length);
        index.Write(Name);
    }
}
