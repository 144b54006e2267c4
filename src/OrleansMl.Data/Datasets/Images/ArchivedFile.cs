using System.IO.Compression;
using System.IO.Hashing;
using OrleansMl.Contracts;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>A file in a ZIP archive.</summary>
/// <param name="Path">Its normalized path in the archive, which is never used as a path on disk.</param>
internal sealed record ArchivedFile(string Path, ZipArchiveEntry Entry)
{
    private const int SignatureBytes = 32;

    /// <summary>Returns whether the file's extension or its first bytes are those of an image.</summary>
    public bool IsImage()
    {
        if (ImageNames.HasImageExtension(Path))
            return true;
        Span<byte> first = stackalloc byte[(int)Math.Min(Entry.Length, SignatureBytes)];
        Read(first);
        return (ImageFormats.Detect(first) ?? ImageFormats.DetectUnsupported(first)) is not null;
    }

    /// <summary>Reads the first bytes of the file, and verifies its checksum if they are all of it.</summary>
    /// <exception cref="InvalidInputException">The entry is damaged.</exception>
    public void Read(Span<byte> destination)
    {
        try
        {
            using var content = Entry.Open();
            content.ReadExactly(destination);
            if (
                destination.Length == Entry.Length
                && Crc32.HashToUInt32(destination) != Entry.Crc32
            )
                throw new InvalidDataException("Its checksum does not match.");
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            throw new InvalidInputException(
                $"'{Path}' cannot be extracted. {error.Message}",
                error
            );
        }
    }

    /// <summary>Copies the file to a path that the caller chose.</summary>
    /// <exception cref="InvalidInputException">The entry is damaged.</exception>
    public void Extract(string destination)
    {
        try
        {
            using var content = Entry.Open();
            using var copy = File.Create(destination);
            content.CopyTo(copy);
            copy.Position = 0;
            var checksum = new Crc32();
            checksum.Append(copy);
            if (checksum.GetCurrentHashAsUInt32() != Entry.Crc32)
                throw new InvalidDataException("Its checksum does not match.");
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"'{Path}' cannot be extracted. {error.Message}",
                error
            );
        }
    }
}
