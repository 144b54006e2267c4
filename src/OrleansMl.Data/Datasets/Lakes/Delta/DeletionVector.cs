using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Data.Datasets.Parquet;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>Describes where the positions of a data file's deleted rows are stored.</summary>
/// <param name="Path">The file that holds them; null if <paramref name="Text"/> does.</param>
internal sealed record DeletionVector(
    string Id,
    string? Path,
    string Text,
    int? Offset,
    int Bytes,
    long Rows
)
{
    private const string Z85Digits =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
    private const int DigitsPerWord = 5;
    private const int UuidDigits = 20;
    private const byte FileFormatVersion = 1;

    public static DeletionVector? Parse(JsonElement? descriptor)
    {
        // Checkpoints of delta-rs store an absent vector with an empty storage type.
        if (
            descriptor is not { } fields
            || fields.Find("storageType")?.GetString() is not [_, ..] storage
        )
            return null;

        var text = fields.RequireText("pathOrInlineDv");
        var offset = fields.Find("offset")?.GetInt32();
        var path = storage switch
        {
            "i" => null,
            "p" => DeltaFile.Decode(text),
            "u" when text.Length >= UuidDigits =>
                $"{text[..^UuidDigits]}/deletion_vector_{new Guid(DecodeZ85(text[^UuidDigits..]), bigEndian: true)}.bin".TrimStart(
                    '/'
                ),
            _ => throw new InvalidDataException(
                $"a deletion vector has the unknown storage type '{storage}', or no valid path"
            ),
        };
        return new DeletionVector(
            Invariant($"{storage}{text}@{offset}"),
            path,
            text,
            offset,
            fields.Require("sizeInBytes").GetInt32(),
            fields.Require("cardinality").GetInt64()
        );
    }

    /// <param name="data">The data file.</param>
    /// <param name="localPathOf">Returns where <see cref="Path"/> was fetched to.</param>
    /// <exception cref="InvalidInputException">The vector is damaged, or does not fit the file.</exception>
    public RowSet Read(DatasetSourceFile data, Func<string, string> localPathOf)
    {
        // The bitmap takes memory by its last row, and a damaged footer can declare any number of rows.
        var fileRows = Math.Min(ParquetLibrary.CountRows(data), int.MaxValue);
        try
        {
            var bitmap = Path is null ? DecodeZ85(Text) : ReadFile(localPathOf(Path));
            var deleted = new RowSetBuilder();
            foreach (var row in RoaringBitmaps.Read(bitmap))
            {
                if (row < 0 || row >= fileRows || deleted.Count == fileRows)
                    throw new InvalidDataException(
                        Invariant($"it deletes row {row}, but the file has {fileRows} rows")
                    );
                deleted.Add(row);
            }
            return deleted.Count == Rows
                ? deleted.ToSet()
                : throw new InvalidDataException(
                    Invariant($"expected {Rows} rows, got {deleted.Count}")
                );
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            throw new InvalidInputException(
                $"{data.Name}: its deletion vector{(Path is null ? "" : $" in '{Path}'")} is damaged: {error.Message}",
                error
            );
        }
    }

    private static byte[] DecodeZ85(string text)
    {
        if (text.Length % DigitsPerWord != 0 || !text.All(Z85Digits.Contains))
            throw new InvalidDataException("a deletion vector is not valid Z85");

        var bytes = new byte[text.Length / DigitsPerWord * sizeof(uint)];
        foreach (var (index, digits) in text.Chunk(DigitsPerWord).Index())
        {
            var word = digits.Aggregate(0L, (value, digit) =>
                (value * Z85Digits.Length) + Z85Digits.IndexOf(digit, StringComparison.Ordinal)
            );
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(index * sizeof(uint)), (uint)word);
        }
        return bytes;
    }

    private byte[] ReadFile(string path)
    {
        using var file = new BinaryReader(File.OpenRead(path));
        if (file.ReadByte() is var version and not FileFormatVersion)
            throw new InvalidDataException(
                Invariant($"expected format version {FileFormatVersion}, got {version}")
            );

        // The first vector follows the version.
        file.BaseStream.Position = Math.Max(Offset ?? 0, sizeof(byte));
        var length = BinaryPrimitives.ReverseEndianness(file.ReadInt32());
        if (length != Bytes || length < 0 || length > file.BaseStream.Length)
            throw new InvalidDataException(Invariant($"expected {Bytes} bytes, got {length}"));

        var bitmap = file.ReadBytes(length);
        return BinaryPrimitives.ReverseEndianness(file.ReadUInt32()) == Crc32.HashToUInt32(bitmap)
            ? bitmap
            : throw new InvalidDataException("its checksum does not match");
    }
}
