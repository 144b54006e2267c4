using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Data.Datasets.Parquet;
using ParquetSharp;
using ParquetSharp.IO;
using ParquetSharp.Schema;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Writes Parquet with the column types of shards, except that vectors and tensors are lists.</summary>
internal sealed class ParquetExportWriter : IExportWriter
{
    // Large enough to compress well and to keep the footer small; it bounds the memory of an export.
    private const long RowGroupBytes = 8L << 20;

    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly ManagedOutputStream _output;
    private readonly ParquetFileWriter _writer;
    private readonly ColumnEncoder _encoder = new();
    private readonly List<IReadOnlyList<ColumnBatch>> _pending = [];
    private readonly DatasetImages _images;
    private int _rows;
    private long _bytes;

    public ParquetExportWriter(
        Stream output,
        IReadOnlyList<DatasetColumn> schema,
        DatasetImages images
    )
    {
        _schema = schema;
        _images = images;
        _output = new ManagedOutputStream(output, leaveOpen: true);

        using var root = new GroupNode("schema", Repetition.Required, [.. schema.Select(ToNode)]);
        using var builder = new WriterPropertiesBuilder();
        foreach (var column in schema.Where(column => column.Kind is ColumnKind.ImageFile))
        {
            using var path = new ColumnPath([column.Name, "bytes"]);
            builder.DisableDictionary(path).DisableStatistics(path);
        }
        using var properties = builder.Compression(Compression.Snappy).Build();
        _writer = new ParquetFileWriter(_output, root, properties, ColumnMetadata.Write(schema));
    }

    public void Write(int rows, IReadOnlyList<ColumnBatch> columns)
    {
        _pending.Add(columns);
        _rows += rows;
        _bytes +=
            rows * _schema.Sum(column => (long)sizeof(long) + ShardSchema.FixedLength(column));
        _bytes += columns.Sum(column => column.Texts?.Sum(text => 2L * text?.Length) ?? 0);
        _bytes += columns.Sum(column => column.Tensors?.Sum(cell => (long?)cell?.ByteLength) ?? 0);
        _bytes += columns
            .Where((_, i) => _schema[i].Kind is ColumnKind.ImageFile)
            .SelectMany(column => column.Texts!.OfType<string>())
            .Sum(hash => (long)_images.LengthOf(hash));
        if (_bytes >= RowGroupBytes)
            WriteRowGroup();
    }

    public void Complete()
    {
        if (_rows > 0)
            WriteRowGroup();
        _writer.Close();
    }

    public void Dispose()
    {
        _writer.Dispose();
        _output.Dispose();
    }

    private void WriteRowGroup()
    {
        using var group = _writer.AppendRowGroup();
        for (var i = 0; i < _schema.Count; i++)
        {
            if (_schema[i].Kind is ColumnKind.ImageFile)
            {
                ExportedImages.Write(
                    group,
                    [.. _pending.SelectMany(columns => columns[i].Texts!)],
                    _images
                );
                continue;
            }
            using var writer = group.NextColumn();
            foreach (var values in _pending.Select(columns => columns[i]))
                WriteColumn(writer, _schema[i], values);
        }

        _pending.Clear();
        _rows = 0;
        _bytes = 0;
    }

    private void WriteColumn(ColumnWriter writer, DatasetColumn column, ColumnBatch values)
    {
        if (column.Kind is ColumnKind.Vector or ColumnKind.Tensor)
        {
            ExportedLists.Write(writer, column, values);
            return;
        }

        Array? any = values.Numbers ?? values.Integers ?? values.Booleans ?? (Array?)values.Texts;
        var rows = (any ?? values.Pixels!).Length / ShardSchema.Width(column);
        if (rows > 0)
            _encoder.Write(writer, column, values, rows);
    }

    private static Node ToNode(DatasetColumn column) =>
        column.Kind switch
        {
            ColumnKind.ImageFile => ExportedImages.ToNode(column.Name),
            ColumnKind.Vector or ColumnKind.Tensor => ExportedLists.ToNode(column),
            _ => ShardSchema.ToNode(column),
        };
}
