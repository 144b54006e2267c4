using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Images;
using ParquetSharp;
using ParquetSharp.Schema;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Writes image files to Parquet as Hugging Face's <c>datasets</c> library does: as structs of <c>bytes</c> and <c>path</c>.</summary>
internal static class ExportedImages
{
    private const long SliceBytes = 8L << 20;
    private const short PresentLevel = 2;

    public static GroupNode ToNode(string name)
    {
        using var bytes = new PrimitiveNode(
            "bytes",
            Repetition.Optional,
            LogicalType.None(),
            PhysicalType.ByteArray
        );
        using var path = new PrimitiveNode(
            "path",
            Repetition.Optional,
            LogicalType.String(),
            PhysicalType.ByteArray
        );
        return new GroupNode(name, Repetition.Optional, [bytes, path]);
    }

    /// <summary>Cuts a batch into slices whose images fit into memory.</summary>
    public static IEnumerable<DatasetBatch> Slice(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        DatasetImages images
    )
    {
        var columns = batch
            .Columns.Where((_, i) => schema[i].Kind is ColumnKind.ImageFile)
            .ToList();
        for (int start = 0, end = 0; start < batch.Rows; start = end)
        {
            for (var bytes = 0L; end < batch.Rows && bytes < SliceBytes; end++)
                bytes += columns.Sum(column =>
                    column.Texts![end] is { } hash ? images.LengthOf(hash) : 0L
                );
            yield return BatchRows.Where(batch, schema, row => row >= start && row < end);
        }
    }

    public static void Write(
        RowGroupWriter group,
        IReadOnlyList<string?> hashes,
        DatasetImages images
    )
    {
        WriteField(group, hashes, images.Read);
        WriteField(group, hashes, hash => System.Text.Encoding.UTF8.GetBytes(images.NameOf(hash)));
    }

    private static unsafe void WriteField(
        RowGroupWriter group,
        IReadOnlyList<string?> hashes,
        Func<string, byte[]> read
    )
    {
        using var writer = (ColumnWriter<ByteArray>)group.NextColumn();
        foreach (var hash in hashes)
        {
            var value = hash is null ? [] : read(hash);
            fixed (byte* start = value)
                writer.WriteBatch(
                    1,
                    [hash is null ? (short)0 : PresentLevel],
                    default,
                    [new ByteArray((IntPtr)start, value.Length)]
                );
        }
    }
}
