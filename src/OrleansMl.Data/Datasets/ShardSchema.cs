using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using ParquetSharp;
using ParquetSharp.Schema;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// A shard's Parquet schema. Integer: INT64, Number: DOUBLE, Boolean: BOOLEAN, Text and ImageFile (its hash): STRING, Date: TIMESTAMP (microseconds, no time zone), all optional. Image and Vector:
/// required FIXED_LEN_BYTE_ARRAY (pixels; little-endian 32-bit floats). Tensor: optional BYTE_ARRAY (<see cref="Core.Datasets.Arrays.TensorCell.ToBytes"/>).
/// An append can turn a vector column into a tensor column, and an import the reverse, so either kind reads both forms. Rows of text files have a required INT64 <c>__line</c> and a
/// required STRING <c>__file</c>, which differ little from row to row. Last, required INT32 <c>__split</c>.
/// </summary>
internal static class ShardSchema
{
    /// <summary>Returns the elements per value: an image's pixels, a vector's floats, otherwise 1.</summary>
    public static int Width(DatasetColumn column) =>
        column.Kind is ColumnKind.Tensor ? 1 : column.Shape.Aggregate(1, (a, b) => checked(a * b));

    /// <summary>Returns the byte length of a fixed-length value; 0 for other kinds.</summary>
    public static int FixedLength(DatasetColumn column) =>
        column.Kind switch
        {
            ColumnKind.Image => Width(column),
            ColumnKind.Vector => checked(Width(column) * sizeof(float)),
            _ => 0,
        };

    public static bool IsOptional(ColumnKind kind) =>
        kind is not (ColumnKind.Image or ColumnKind.Vector);

    public static GroupNode Create(IReadOnlyList<DatasetColumn> schema, bool withLines)
    {
        using var split = new PrimitiveNode(
            DatasetSplits.ColumnName,
            Repetition.Required,
            LogicalType.None(),
            PhysicalType.Int32
        );
        Node[] nodes = [.. schema.Select(ToNode), .. withLines ? Lines() : [], split];
        return new GroupNode("schema", Repetition.Required, nodes);
    }

    /// <summary>Uses dictionary encoding only where values repeat. The compression was chosen by measurement (ADR 0003); the artifact hash serves as the checksum.</summary>
    public static WriterProperties CreateProperties(
        IReadOnlyList<DatasetColumn> schema,
        bool withLines
    )
    {
        using var builder = new WriterPropertiesBuilder();
        builder.Compression(Compression.Lz4).DisableStatistics();
        // Pages of one or two images would each cost a call; a 1 MiB page holds a thousand.
        builder.DataPagesize(1 << 20);
        foreach (
            var column in schema.Where(c =>
                c.Kind
                    is ColumnKind.Image
                        or ColumnKind.Vector
                        or ColumnKind.Tensor
                        or ColumnKind.Number
            )
        )
            using (var path = new ColumnPath([column.Name]))
                builder.DisableDictionary(path);
        foreach (var column in schema.Where(c => c.Kind is ColumnKind.Date))
            using (var path = new ColumnPath([column.Name]))
                builder.DisableDictionary(path).Encoding(path, Encoding.DeltaBinaryPacked);
        if (withLines)
            using (var path = new ColumnPath([DatasetSplits.LineColumnName]))
                builder.DisableDictionary(path).Encoding(path, Encoding.DeltaBinaryPacked);
        return builder.Build();
    }

    public static PhysicalType PhysicalTypeOf(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Number => PhysicalType.Double,
            ColumnKind.Integer or ColumnKind.Date => PhysicalType.Int64,
            ColumnKind.Boolean => PhysicalType.Boolean,
            ColumnKind.Text or ColumnKind.ImageFile or ColumnKind.Tensor => PhysicalType.ByteArray,
            ColumnKind.Image or ColumnKind.Vector => PhysicalType.FixedLenByteArray,
            _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "Unknown column kind."),
        };

    private static Node[] Lines() =>
        [
            new PrimitiveNode(
                DatasetSplits.LineColumnName,
                Repetition.Required,
                LogicalType.None(),
                PhysicalType.Int64
            ),
            new PrimitiveNode(
                DatasetSplits.FileColumnName,
                Repetition.Required,
                LogicalType.String(),
                PhysicalType.ByteArray
            ),
        ];

    public static PrimitiveNode ToNode(DatasetColumn column) =>
        new(
            column.Name,
            IsOptional(column.Kind) ? Repetition.Optional : Repetition.Required,
            column.Kind switch
            {
                ColumnKind.Text or ColumnKind.ImageFile => LogicalType.String(),
                ColumnKind.Date => LogicalType.Timestamp(isAdjustedToUtc: false, TimeUnit.Micros),
                _ => LogicalType.None(),
            },
            PhysicalTypeOf(column.Kind),
            IsOptional(column.Kind) ? -1 : FixedLength(column)
        );
}
