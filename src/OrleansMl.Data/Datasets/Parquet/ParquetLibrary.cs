using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using ParquetSharp;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Adapts ParquetSharp to the files of other writers: verifies checksums, works around its limits and translates its errors.</summary>
internal static class ParquetLibrary
{
    private const int MaxConsecutiveEmptyPages = 100;

    public static ReaderProperties CreateProperties()
    {
        var properties = ReaderProperties.GetDefaultReaderProperties();
        properties.EnablePageChecksumVerification();

        // Read in pieces: a row group may be as large as the file.
        properties.EnableBufferedStream();
        return properties;
    }

    /// <summary>Checks both ends of a file for the signature of an encrypted footer, because a CSV header can begin like it.</summary>
    public static bool HasEncryptedFooter(string path, ReadOnlySpan<byte> first)
    {
        if (!first.StartsWith("PARE"u8))
            return false;

        // The signature follows the highest byte of the footer's length.
        var end = "\0PARE"u8;
        Span<byte> last = stackalloc byte[end.Length];
        using var file = File.OpenHandle(path);
        RandomAccess.Read(file, last, Math.Max(0, RandomAccess.GetLength(file) - last.Length));
        return last.SequenceEqual(end);
    }

    /// <exception cref="InvalidInputException">The file's footer cannot be read.</exception>
    public static long CountRows(DatasetSourceFile source)
    {
        try
        {
            using var file = new ParquetFileReader(source.Path);
            return file.CountRows();
        }
        catch (ParquetException error)
        {
            throw Unreadable(source.Name, error);
        }
    }

    /// <summary>Adds up the row groups, because some writers leave the footer's total at 0.</summary>
    public static long CountRows(this ParquetFileReader file)
    {
        var rows = 0L;
        for (var index = 0; index < file.FileMetaData.NumRowGroups; index++)
        {
            using var group = file.RowGroup(index);
            rows += group.MetaData.NumRows;
        }
        return rows;
    }

    /// <summary>Reads the footer's keys and values.</summary>
    public static IReadOnlyDictionary<string, string> ReadMetadata(FileMetaData footer, string path)
    {
        try
        {
            return footer.KeyValueMetadata;
        }
        catch (ArgumentException)
        {
            // Databricks' Photon repeats a key, which only the Arrow reader tolerates. That reader consumes the Arrow schema.
            using var reader = new ParquetSharp.Arrow.FileReader(path);
            var metadata = reader.Schema.Metadata?.ToDictionary() ?? [];
            metadata[ArrowDurations.SchemaKey] = "";
            return metadata;
        }
    }

    /// <summary>Returns null for a type that the library has no class for, such as GEOMETRY.</summary>
    public static LogicalType? FindLogicalType(this ColumnDescriptor column)
    {
        try
        {
            return column.LogicalType;
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    /// <summary>Returns whether values are left. <see cref="ColumnReader.HasNext"/> is also false once for each page without values.</summary>
    public static bool SkipEmptyPages(this ColumnReader reader)
    {
        for (var page = 0; page <= MaxConsecutiveEmptyPages; page++)
        {
            if (reader.HasNext)
                return true;
        }
        return false;
    }

    /// <summary>Checks whether the file caused an exception: a Parquet error, or a type that the library does not support.</summary>
    public static bool IsFromFile(Exception error) =>
        error is ParquetException or ArgumentOutOfRangeException or NotSupportedException;

    public static InvalidInputException Unreadable(string name, Exception error)
    {
        // ParquetSharp has one type for all errors, and puts the mangled name of the C++ exception first.
        var detail =
            error is ParquetException
            && error.Message.Split("(message: '", 2) is [_, [.. var message, '\'', ')']]
                ? message.TrimEnd('.')
                : error.Message;
        var cause =
            Mentions("decrypt") ? "is encrypted. Decrypt it with its keys, and import the copy"
            : Mentions("cannot be applied to") || Mentions("Unknown encoding")
                ? $"has a column of an unsupported type or encoding ({detail}). Write it again without that column, or with other settings"
            : $"is incomplete or corrupt ({detail})";
        return new($"{name}: the Parquet file {cause}.", error);

        bool Mentions(string words) => detail.Contains(words, StringComparison.Ordinal);
    }
}
