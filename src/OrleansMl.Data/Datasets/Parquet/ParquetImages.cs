using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Data.Datasets.Images;
using ParquetSharp;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Reads image files that are embedded as binary values, or as structs with the fields <c>bytes</c> and <c>path</c>.</summary>
internal static class ParquetImages
{
    private const int SampledValues = 10;

    /// <summary>Returns a column as image files, or null if it holds something else. Audio files have the same Parquet type.</summary>
    public static ParquetColumn? Find(
        ParquetFileReader file,
        List<(string[] Path, int Ordinal)> leaves,
        HuggingFaceFeatures features
    )
    {
        var schema = file.FileMetaData.Schema;
        var bytes = leaves.FindAll(leaf =>
            leaf.Path is [_] or [_, "bytes"] && IsBinary(leaf.Ordinal)
        );
        var paths = leaves.FindAll(leaf => leaf.Path is [_, "path"]);
        if (bytes is not [var (path, ordinal)] || leaves.Count != 1 + paths.Count)
            return null;
        using var logical = schema.Column(ordinal).FindLogicalType();
        if (
            logical is not NoneLogicalType
            || !(features.IsImage(path[0]) || StartsWithImages(file, ordinal))
        )
            return null;

        return new ParquetColumn(
            new DatasetColumn { Name = path[0], Kind = ColumnKind.ImageFile },
            ordinal,
            new ParquetType(ColumnKind.ImageFile),
            schema.Column(ordinal).MaxDefinitionLevel
        )
        {
            PathOrdinal = paths is [var name] && IsBinary(name.Ordinal) ? name.Ordinal : null,
        };

        bool IsBinary(int leaf) =>
            schema.Column(leaf) is { PhysicalType: PhysicalType.ByteArray, MaxRepetitionLevel: 0 };
    }

    /// <summary>Stores the image of the next row, and returns its hash, or null if it is missing or was rejected.</summary>
    public static string? ReadNext(
        ColumnReader bytes,
        ColumnReader? paths,
        ImageCollector images,
        string place
    )
    {
        var name =
            paths is not null && TryRead(paths, out var path) && !path.IsEmpty
                ? System.Text.Encoding.UTF8.GetString(path)
                : null;
        if (TryRead(bytes, out var file))
            return images.Add(file, name, name is null ? place : $"{place} ('{name}')");
        if (name is not null)
            images.Reject($"{place} has only the path '{name}', expected the image's bytes.");
        return null;
    }

    public static void SkipNext(ColumnReader bytes, ColumnReader? paths)
    {
        TryRead(bytes, out _);
        if (paths is not null)
            TryRead(paths, out _);
    }

    private static bool StartsWithImages(ParquetFileReader file, int ordinal)
    {
        var sampled = 0;
        for (var g = 0; g < file.FileMetaData.NumRowGroups && sampled < SampledValues; g++)
        {
            using var group = file.RowGroup(g);
            using var reader = group.Column(ordinal);
            while (sampled < SampledValues && reader.SkipEmptyPages())
            {
                if (!TryRead(reader, out var value))
                    continue;
                if (
                    ImageFormats.Detect(value) is not null
                    || ImageFormats.DetectUnsupported(value) is "HEIC"
                )
                    return true;
                sampled++;
            }
        }
        return false;
    }

    // The value points into the reader's page, and is valid until the next read.
    private static unsafe bool TryRead(ColumnReader reader, out ReadOnlySpan<byte> value)
    {
        Span<ByteArray> values = stackalloc ByteArray[1];
        reader.SkipEmptyPages();
        if (
            ((ColumnReader<ByteArray>)reader).ReadBatch(
                1,
                stackalloc short[1],
                default,
                values,
                out var count
            ) == 0
        )
            throw new NotSupportedException("a column has fewer values than the footer declares");
        value =
            count == 0
                ? default
                : new ReadOnlySpan<byte>((void*)values[0].Pointer, values[0].Length);
        return count > 0;
    }
}
